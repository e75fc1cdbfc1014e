# Servers and their system commands.

editor-vi = 按 i 开始输入，按 Esc 结束输入；然后 :wq 保存并退出，:q! 不保存就退出。现在按回车继续。
