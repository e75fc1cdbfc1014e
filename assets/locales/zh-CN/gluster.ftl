# The `gluster` command's own messages.
gluster-option-unsupported = Terrarium 不支持 { $key } 对应的 GlusterFS 功能；`gluster volume set help` 会列出有效的选项
