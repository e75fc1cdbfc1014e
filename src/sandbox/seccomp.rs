//! The seccomp filter, which blocks the few system calls whose effects reach outside the world's
//! namespaces:
//!
//! * ioctls that type into the user's terminal (`TIOCSTI`, `TIOCLINUX`), lock it (`TIOCEXCL`) or
//!   change its line discipline (`TIOCSETD`), and the ioctls of a text console (ioctl_console(2));
//! * the key management calls, because keyrings belong to a user and not to a namespace;
//! * `AF_VSOCK` and `AF_QIPCRTR` sockets, which reach the hypervisor or a modem from any network
//!   namespace;
//! * setting the setuid or setgid bit, because such a program in the working folder would give its
//!   owner's privileges to any user of the host who runs it.
//!
//! A filter cannot follow pointers. Calls that could pass these requests through a pointer
//! (openat2(2), io_uring(7)) therefore fail with `ENOSYS`, and so do all calls from another
//! instruction set.
//!
//! Both entry points, [`super::init`] and [`super::enter`], install the filter. It cannot be
//! removed.

use std::mem::offset_of;

use libc::{
    BPF_ABS, BPF_ALU, BPF_AND, BPF_JEQ, BPF_JGE, BPF_JMP, BPF_JSET, BPF_K, BPF_LD, BPF_RET, BPF_W,
};
use libc::{seccomp_data, sock_filter};
use nix::errno::Errno;

use super::{Result, While};

#[cfg(target_arch = "x86_64")]
const ARCH: u32 = 0xC000_003E;
#[cfg(target_arch = "aarch64")]
const ARCH: u32 = 0xC000_00B7;
/// The bit that marks x32 system calls. No call number on another architecture is this high.
const FOREIGN: u32 = 0x4000_0000;

/// The number of fchmodat2(2) on every architecture. The `libc` crate lacks it on aarch64.
const SYS_FCHMODAT2: i64 = 452;

/// The high bytes of the console ioctls: keyboard and fonts, and switching virtual terminals.
const CONSOLE: [u32; 2] = [0x4B00, 0x5600];
/// Calls that are always refused.
const KEYS: &[i64] = &[libc::SYS_add_key, libc::SYS_keyctl, libc::SYS_request_key];
/// Calls that set a file's mode, with the index of the mode argument.
const MODES: &[(i64, usize)] = &[
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_chmod, 1),
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_creat, 1),
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_mknod, 1),
    (libc::SYS_fchmod, 1),
    (libc::SYS_fchmodat, 2),
    (SYS_FCHMODAT2, 2),
    (libc::SYS_mknodat, 2),
];
/// Calls that set a mode if they create the file, with the index of the flags argument. The mode
/// argument follows the flags.
const OPENS: &[(i64, usize)] = &[
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_open, 1),
    (libc::SYS_openat, 2),
];
const SET_ID: u32 = libc::S_ISUID | libc::S_ISGID;
const CREATES: u32 = (libc::O_CREAT | libc::O_TMPFILE & !libc::O_DIRECTORY).cast_unsigned();

const REFUSED: u32 = libc::SECCOMP_RET_ERRNO | libc::EPERM.cast_unsigned();
const ABSENT: u32 = libc::SECCOMP_RET_ERRNO | libc::ENOSYS.cast_unsigned();

/// Installs the filter for this process and its descendants. Needs `CAP_SYS_ADMIN` in the world.
pub fn put_on() -> Result<()> {
    let mut lines = program();
    let program = libc::sock_fprog {
        len: u16::try_from(lines.len()).unwrap_or(u16::MAX),
        filter: lines.as_mut_ptr(),
    };
    // SAFETY: the program and its instructions outlive the call, which copies them.
    let done = unsafe {
        libc::syscall(libc::SYS_seccomp, libc::SECCOMP_SET_MODE_FILTER, 0, &raw const program)
    };
    Errno::result(done).when(|| "installing the seccomp filter").map(drop)
}

fn program() -> Vec<sock_filter> {
    let number = load(offset_of!(seccomp_data, nr));
    let mut lines = vec![load(offset_of!(seccomp_data, arch))];
    lines.extend([
        jump(BPF_JEQ, ARCH, 1, 0),
        answer(ABSENT),
        number,
        jump(BPF_JGE, FOREIGN, 0, 1),
        answer(ABSENT),
    ]);
    KEYS.iter().for_each(|call| lines.extend([jump(BPF_JEQ, low(*call), 0, 1), answer(REFUSED)]));
    let terminal = vec![
        argument(1),
        jump(BPF_JEQ, low(libc::TIOCSTI as i64), 3, 0),
        jump(BPF_JEQ, low(libc::TIOCEXCL as i64), 2, 0),
        jump(BPF_JEQ, low(libc::TIOCSETD as i64), 1, 0),
        jump(BPF_JEQ, low(libc::TIOCLINUX as i64), 0, 1),
        answer(REFUSED),
        argument(1),
        line(BPF_ALU | BPF_AND | BPF_K, !0xFF, 0, 0),
        jump(BPF_JEQ, CONSOLE[0], 1, 0),
        jump(BPF_JEQ, CONSOLE[1], 0, 1),
        answer(REFUSED),
    ];
    lines.extend(when(libc::SYS_ioctl, terminal));
    let (machine, modem) = (low(libc::AF_VSOCK.into()), 42);
    let outward = vec![
        argument(0),
        jump(BPF_JEQ, machine, 1, 0),
        jump(BPF_JEQ, modem, 0, 1),
        answer(REFUSED),
    ];
    lines.extend(when(libc::SYS_socket, outward));
    let unseen = [libc::SYS_io_uring_setup, libc::SYS_openat2];
    unseen.iter().for_each(|call| lines.extend([jump(BPF_JEQ, low(*call), 0, 1), answer(ABSENT)]));
    let has_bits = |mode: usize| [argument(mode), jump(BPF_JSET, SET_ID, 0, 1), answer(REFUSED)];
    MODES.iter().for_each(|(call, mode)| lines.extend(when(*call, has_bits(*mode).to_vec())));
    for (call, flags) in OPENS {
        let mut body = vec![argument(*flags), jump(BPF_JSET, CREATES, 0, 3)];
        body.extend(has_bits(flags + 1));
        lines.extend(when(*call, body));
    }
    lines.push(answer(libc::SECCOMP_RET_ALLOW));
    lines
}

/// Runs `body` only for this system call, and allows the call if `body` does not refuse it.
fn when(call: i64, body: Vec<sock_filter>) -> Vec<sock_filter> {
    let past = u8::try_from(body.len() + 1).unwrap_or(u8::MAX);
    let only = jump(BPF_JEQ, low(call), 0, past);
    std::iter::once(only).chain(body).chain([answer(libc::SECCOMP_RET_ALLOW)]).collect()
}

fn low(number: i64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// Loads the low 32 bits of an argument, which is all that modes, flags and ioctl numbers use.
fn argument(index: usize) -> sock_filter {
    load(offset_of!(seccomp_data, args) + 8 * index)
}

fn load(offset: usize) -> sock_filter {
    line(BPF_LD | BPF_W | BPF_ABS, u32::try_from(offset).unwrap_or(0), 0, 0)
}

/// Builds a conditional jump. The `holds` argument is the number of instructions to skip if the
/// comparison is true, and `fails` is the number to skip otherwise.
fn jump(comparison: u32, with: u32, holds: u8, fails: u8) -> sock_filter {
    line(BPF_JMP | comparison | BPF_K, with, holds, fails)
}

fn answer(what: u32) -> sock_filter {
    line(BPF_RET | BPF_K, what, 0, 0)
}

fn line(code: u32, k: u32, jt: u8, jf: u8) -> sock_filter {
    sock_filter { code: u16::try_from(code).unwrap_or(0), jt, jf, k }
}
