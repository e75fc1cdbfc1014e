# The `gluster` command's own messages.
gluster-option-unsupported = the GlusterFS feature behind { $key } is not available in Terrarium; `gluster volume set help` lists the options that have an effect
