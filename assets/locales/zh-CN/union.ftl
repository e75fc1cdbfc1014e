# The union mount.
