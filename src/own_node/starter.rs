//! The starter projects that `terrarium raft new` writes.

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Language {
    Python,
    Go,
    Rust,
}

macro_rules! file {
    ($name:literal, $source:literal) => {
        ($name, include_str!(concat!("../../assets/own-node/", $source)))
    };
}

impl Language {
    /// Returns each file's path and contents. The first file is the one to edit.
    pub fn files(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Python => &[file!("node.py", "node.py")],
            Self::Go => &[file!("node.go", "node.go"), file!("go.mod", "go.mod")],
            Self::Rust => &[file!("src/main.rs", "main.rs"), file!("Cargo.toml", "manifest.toml")],
        }
    }

    /// Returns the shell command that builds and tests the starter.
    pub fn test_command(self) -> &'static str {
        match self {
            Self::Python => "terrarium raft test -- python3 node.py",
            Self::Go => "go build -o node && terrarium raft test -- ./node",
            Self::Rust => "cargo build && terrarium raft test -- target/debug/node",
        }
    }
}
