# Containers.
