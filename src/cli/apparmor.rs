//! The AppArmor profile that Ubuntu 23.10 and later require before a program may use user
//! namespaces. The profile applies to one binary; all other programs stay restricted.

/// The profile that the Debian package installs.
const PACKAGED_PROFILE: &str = include_str!("../../assets/packaging/apparmor-profile");
const PACKAGED_PATH: &str = "/usr/bin/terrarium";

/// Returns the profile's name. Each binary gets a different name, so that the profiles of several
/// binaries can be loaded at the same time.
fn name(executable: &str) -> String {
    if executable == PACKAGED_PATH {
        return "terrarium".into();
    }
    format!("terrarium-{:08x}", xxhash_rust::xxh64::xxh64(executable.as_bytes(), 0) >> 32)
}

/// Returns the profile for the binary at this path.
pub(super) fn profile(executable: &str) -> String {
    let escape = |c: char| {
        let is_special = r#"\"*?[]{}^"#.contains(c);
        is_special.then_some('\\').into_iter().chain([c])
    };
    let path: String = executable.chars().flat_map(escape).collect();
    let head = format!("profile {} \"{path}\"", name(executable));
    PACKAGED_PROFILE.replace(&format!("profile terrarium \"{PACKAGED_PATH}\""), &head)
}

/// Returns the shell command that installs and loads the profile.
pub(super) fn install_command(executable: &str) -> String {
    let file = format!("/etc/apparmor.d/{}", name(executable));
    let quoted = executable.replace('\'', r"'\''");
    format!(
        "'{quoted}' doctor --apparmor-profile | sudo tee {file} && sudo apparmor_parser -r {file}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_profile_matches_only_this_binary() {
        assert_eq!(profile(PACKAGED_PATH), PACKAGED_PROFILE);
        let own = profile("/home/li hua/[*]/terrarium");
        assert!(own.contains(r#" "/home/li hua/\[\*\]/terrarium" flags=(unconfined)"#), "{own}");
        assert!(!own.contains("profile terrarium ") && own.contains("userns,"), "{own}");
    }
}
