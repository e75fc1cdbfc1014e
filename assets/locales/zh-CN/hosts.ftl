# Real machines: the hosts file, the checks before a run, and the clean-up.
