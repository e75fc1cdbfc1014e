# Shared words and command-line usage errors.

length = { $n } 字

help-clap-usage = 用法：
help-clap-commands = 命令：
help-clap-arguments = 参数：
help-clap-options = 选项：
help-clap-help = 显示帮助
help-clap-default = [默认：
help-clap-values = [可选值：
list-more = { $name }、
list-last = { $before } 和 { $last }
usage = 用法：{ $usage }
usage-UnknownArgument = 无法识别参数 `{ $arg }`；请参见 `{ $name } --help`
usage-InvalidSubcommand = 未知命令 `{ $command }`；请参见 `{ $name } --help`
usage-InvalidValue = `{ $value }` 不是 { $arg } 的有效取值；可选值：{ $valid }
usage-ValueValidation = `{ $value }` 不是 { $arg } 的有效取值；请参见 `{ $name } --help`
usage-no-value = { $arg } 需要一个值；请参见 `{ $name } --help`
usage-MissingRequiredArgument = 缺少必需的参数：{ $arg }
usage-ArgumentConflict = { $arg } 不能与 { $other } 同时使用

# Files
file-io = { $path }：{ $why }
file-too-large = { $path } 超过了 { $limit } 的大小限制，请确认没有选错文件
file-not-text = { $path } 不是文本文件，请将它另存为纯文本（UTF-8）
file-newer = { $path } 的格式版本是 { $found }，而当前程序最高只支持版本 { $supported }，请升级 Terrarium。该文件未被改动。
file-damaged = { $path } 无法读取（{ $why }）。请修正该文件，或将它移走后重新开始。该文件未被改动。
file-encoding-assumed = { $path } 不是 UTF-8 编码，已按 { $encoding } 读取。如果出现乱码，请将文件另存为 UTF-8。
