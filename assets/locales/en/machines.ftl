# Servers and their system commands.

editor-vi = i begins to type, Esc ends it; then :wq saves and leaves, :q! leaves. Press Enter.
