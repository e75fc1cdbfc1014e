//! What nobody inside may ask the kernel for (seccomp(2)): a few requests that reach around namespaces.
//!
//! * typing into the terminal that `run` was started on (`TIOCSTI`, `TIOCLINUX`): the shell outside would obey; keeping that
//!   terminal for oneself (`TIOCEXCL`), making it no terminal any more (`TIOCSETD`); the keys of a text console (ioctl_console(2));
//! * the keys of the login outside (add_key(2), keyctl(2), request_key(2)): they belong to a user, not to a namespace;
//! * sockets to the machine that this one runs on (vsock(7)) and to its modem (`AF_QIPCRTR`): they belong to no network namespace;
//! * set-user-id and set-group-id bits: a program that has one, left in the working folder, would run as its owner for everybody
//!   outside who ever comes there.
//!
//! A filter sees numbers, not what pointers lead to: so calls that take the same requests in memory (openat2(2), io_uring(7)) are
//! answered as by a kernel that has none of them, and so is every call of another instruction set than the program's own.
//!
//! Every door into the world puts it on: [`super::init`] and [`super::enter`]. Inside, it cannot be taken off.

use std::mem::offset_of;

use libc::{
    BPF_ABS, BPF_ALU, BPF_AND, BPF_JEQ, BPF_JGE, BPF_JMP, BPF_JSET, BPF_K, BPF_LD, BPF_RET, BPF_W,
};
use libc::{seccomp_data, sock_filter};
use nix::errno::Errno;

use super::{Result, While};

#[cfg(target_arch = "x86_64")]
const OWN: u32 = 0xC000_003E;
#[cfg(target_arch = "aarch64")]
const OWN: u32 = 0xC000_00B7;
/// Calls of the x32 instruction set have this bit; elsewhere no number is as high.
const FOREIGN: u32 = 0x4000_0000;

/// What the requests to a console begin with: those of its keyboard and fonts, and those that change between its screens.
const CONSOLE: [u32; 2] = [0x4B00, 0x5600];
/// Calls refused as a whole.
const KEYS: &[i64] = &[libc::SYS_add_key, libc::SYS_keyctl, libc::SYS_request_key];
/// Calls that give a file its mode, and which argument that is.
const MODES: &[(i64, usize)] = &[
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_chmod, 1),
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_creat, 1),
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_mknod, 1),
    (libc::SYS_fchmod, 1),
    (libc::SYS_fchmodat, 2),
    (libc::SYS_fchmodat2, 2),
    (libc::SYS_mknodat, 2),
];
/// Calls that do so if they make the file: which argument has the flags; the next is the mode.
const OPENS: &[(i64, usize)] = &[
    #[cfg(target_arch = "x86_64")]
    (libc::SYS_open, 1),
    (libc::SYS_openat, 2),
];
const SET_ID: u32 = libc::S_ISUID | libc::S_ISGID;
const MAKES: u32 = (libc::O_CREAT | libc::O_TMPFILE & !libc::O_DIRECTORY).cast_unsigned();

const REFUSED: u32 = libc::SECCOMP_RET_ERRNO | libc::EPERM.cast_unsigned();
const ABSENT: u32 = libc::SECCOMP_RET_ERRNO | libc::ENOSYS.cast_unsigned();

/// Puts the filter on this process and all that it starts. Needs `CAP_SYS_ADMIN` in the world.
pub fn put_on() -> Result<()> {
    let mut lines = program();
    let program = libc::sock_fprog {
        len: u16::try_from(lines.len()).unwrap_or(u16::MAX),
        filter: lines.as_mut_ptr(),
    };
    // SAFETY: the program and its lines live until after the call, which copies them.
    let done = unsafe {
        libc::syscall(libc::SYS_seccomp, libc::SECCOMP_SET_MODE_FILTER, 0, &raw const program)
    };
    Errno::result(done).when(|| "putting on the filter of system calls").map(drop)
}

fn program() -> Vec<sock_filter> {
    let number = load(offset_of!(seccomp_data, nr));
    let mut lines = vec![load(offset_of!(seccomp_data, arch))];
    lines.extend([
        jump(BPF_JEQ, OWN, 1, 0),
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
        let mut body = vec![argument(*flags), jump(BPF_JSET, MAKES, 0, 3)];
        body.extend(has_bits(flags + 1));
        lines.extend(when(*call, body));
    }
    lines.push(answer(libc::SECCOMP_RET_ALLOW));
    lines
}

/// These lines for one call alone, which is allowed at their end.
fn when(call: i64, body: Vec<sock_filter>) -> Vec<sock_filter> {
    let past = u8::try_from(body.len() + 1).unwrap_or(u8::MAX);
    let only = jump(BPF_JEQ, low(call), 0, past);
    std::iter::once(only).chain(body).chain([answer(libc::SECCOMP_RET_ALLOW)]).collect()
}

fn low(number: i64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// The low half of an argument: modes, flags and terminal requests have no more.
fn argument(index: usize) -> sock_filter {
    load(offset_of!(seccomp_data, args) + 8 * index)
}

fn load(offset: usize) -> sock_filter {
    line(BPF_LD | BPF_W | BPF_ABS, u32::try_from(offset).unwrap_or(0), 0, 0)
}

/// Skips so many lines if the comparison holds, or if it does not.
fn jump(comparison: u32, with: u32, holds: u8, fails: u8) -> sock_filter {
    line(BPF_JMP | comparison | BPF_K, with, holds, fails)
}

fn answer(what: u32) -> sock_filter {
    line(BPF_RET | BPF_K, what, 0, 0)
}

fn line(code: u32, k: u32, jt: u8, jf: u8) -> sock_filter {
    sock_filter { code: u16::try_from(code).unwrap_or(0), jt, jf, k }
}
