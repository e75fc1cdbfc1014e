# The `gluster` command's own messages.
