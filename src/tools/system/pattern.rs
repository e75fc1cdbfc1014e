//! POSIX extended regular expressions, which select containers and attributes by name.

use std::ffi::CString;
use std::mem::MaybeUninit;

use crate::container::wording::explain;
use crate::i18n::Message;

/// A compiled expression. It is boxed because the C library does not promise that it can be moved.
pub(in crate::tools) struct Pattern(Box<MaybeUninit<libc::regex_t>>);

impl Pattern {
    pub fn new(expression: &str) -> Result<Self, Message> {
        let invalid = || explain("container-not-regex", expression);
        let text = CString::new(expression).map_err(|_| invalid())?;
        let mut compiled = Box::<libc::regex_t>::new_uninit();
        let flags = libc::REG_EXTENDED | libc::REG_NOSUB;
        // SAFETY: both pointers are valid for the call, which initialises `compiled` on success.
        let status = unsafe { libc::regcomp(compiled.as_mut_ptr(), text.as_ptr(), flags) };
        if status == 0 { Ok(Self(compiled)) } else { Err(invalid()) }
    }

    /// Returns true if the expression matches any part of `text`.
    pub fn matches(&self, text: &str) -> bool {
        let Ok(text) = CString::new(text) else { return false };
        // SAFETY: `new` has compiled the expression, and no match positions are requested.
        unsafe { libc::regexec(self.0.as_ptr(), text.as_ptr(), 0, std::ptr::null_mut(), 0) == 0 }
    }
}

impl Drop for Pattern {
    fn drop(&mut self) {
        // SAFETY: `new` has compiled the expression, and it is not used again.
        unsafe { libc::regfree(self.0.as_mut_ptr()) }
    }
}
