# Volume mounts and bricks.
