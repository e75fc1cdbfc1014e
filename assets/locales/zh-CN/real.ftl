# Labs on real systems.
