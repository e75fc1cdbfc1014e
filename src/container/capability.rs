//! Linux capabilities by name and number, for `lxc.cap.drop` and `lxc.cap.keep`.
//!
//! A container always has its own user namespace, so the capabilities that it keeps apply only to
//! the container's namespaces. See capabilities(7).

/// The names in numerical order, without `CAP_`.
const NAMES: &str = "\
    chown dac_override dac_read_search fowner fsetid kill setgid setuid setpcap linux_immutable \
    net_bind_service net_broadcast net_admin net_raw ipc_lock ipc_owner sys_module sys_rawio \
    sys_chroot sys_ptrace sys_pacct sys_admin sys_boot sys_nice sys_resource sys_time \
    sys_tty_config mknod lease audit_write audit_control setfcap mac_override mac_admin syslog \
    wake_alarm block_suspend audit_read perfmon bpf checkpoint_restore";

/// Returns the bit of a capability, given as a number or as a name with or without `CAP_`.
pub(crate) fn bit(name: &str) -> Option<u64> {
    let name = name.to_ascii_lowercase();
    let name = name.strip_prefix("cap_").unwrap_or(&name);
    let by_number = || name.parse().ok().filter(|number| *number < NAMES.split(' ').count());
    NAMES.split(' ').position(|known| known == name).or_else(by_number).map(|number| 1 << number)
}

#[cfg(test)]
mod tests {
    use super::bit;

    #[test]
    fn names_have_the_kernels_numbers() {
        assert_eq!(bit("sys_admin"), Some(1 << 21));
        assert_eq!((bit("CAP_BPF"), bit("40")), (Some(1 << 39), Some(1 << 40)));
        assert_eq!((bit("all"), bit("41")), (None, None));
    }
}
