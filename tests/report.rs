//! Reports and grading, tested by running the program.

#[path = "report/class.rs"]
mod class;
#[path = "report/course_file.rs"]
mod course_file;
#[path = "report/full_run.rs"]
mod full_run;
#[path = "report/gradebook.rs"]
mod gradebook;
#[path = "report/grading.rs"]
mod grading;
#[path = "report/saved_files.rs"]
mod saved_files;
#[path = "common/skip.rs"]
mod skip;
#[path = "report/student.rs"]
mod student;
#[path = "report/turns.rs"]
mod turns;
