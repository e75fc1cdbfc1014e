# The report, submissions and grading.

report-inside = a lab's world forgets what is written here: leave it first (Esc q, or exit)
report-writes = Your report is being written.
report-written = Your report: { $file }. To hand it in: terrarium submit
report-not-ours = { $file } is there already, and Terrarium did not write it; name another file with --out
report-hand-in = To hand it in: `terrarium submit` writes one file with your evidence.
report-title = Homework report
report-name = Name
report-number = Student number
report-date = Date
report-points = Points
report-explained = Own words
report-of = { $n } of { $of }
report-steps = { $done } of { $of } steps
report-not-attempted = Not attempted
report-between = , { "" }
report-more = Further labs
report-row = { $label }: { $value }
report-to-write = Told in your own words: { $n } of { $of } labs that ask for it. `terrarium explain` shows which, and `terrarium explain LAB` opens one in your editor.
report-prints = Printing to PDF with { $printer }; that takes some seconds.
report-no-printer = nothing here prints to PDF (looked for { $names }); open the page in a browser and print it
report-passed = Passed
report-not-written = Not written
report-whole = That would be somebody's hand-in. The report on all your labs: terrarium report
report-nobody = Your name is missing: terrarium report --name "Ada Lovelace"
report-shown = Shown by the program
report-was-shown = after the program had shown it (half)
report-open = Begun, not passed
report-refuted = Not shown by its evidence
report-edited = Changed after it was written
report-edition = Passed, before the lab was changed
report-hints = { $n ->
    [one] one hint (−1/10)
   *[other] { $n } hints (−{ $n }/10)
}
report-cut = After the cut
report-before = Just before: { $what }
report-end = At the end of the step
report-more-lines = … { $n ->
    [one] one more line
   *[other] { $n } more lines
}
report-said = I predicted
report-as-said = As I predicted
report-looked-up = I answered
report-typed-again = {"   # typed again by the program, when I came back"}
report-was = It was
report-not-yet = It has not happened
report-foot = Written by Terrarium { $version } from the run itself; each step is shown as it was first passed. Seal { $seal }

submit-nobody = nobody would know whose it is: first join your course, with `terrarium course join KEY NUMBER`. Your teacher gives you the KEY, NUMBER is your student number; the name that you gave to `terrarium report` stays (without one, add `--name NAME`)
submit-holds =
    { $file } will hold, of { $who }:
      · the report, to read;
      · the evidence of { $steps ->
        [one] one passed step
       *[other] { $steps } passed steps
    }: what happened in the labs' worlds, your answers, how many hints you opened;
      · what you typed in the labs' shells ({ $typed ->
        [one] once
       *[other] { $typed } times
    }), with the beginning of its output;
      · your own words on { $words } of the { $asked } labs that ask for them.
    Nothing else of this machine is in it, and nothing is sent.
submit-nothing = You have not passed any step yet: as it is, this hand-in gives no points.
submit-ask = Write it? [y/N]
submit-written = This one file is your homework: hand it in where your teacher says, for instance on the course's platform.

course-is = You take part as { $who }.
course-no-number = `{ $number }` is no student number: it has no digit
course-key = With the course key `{ $key }`. Compare it with your teacher's: with another one the marker sees another course.
course-none = You have joined no course. `terrarium course join KEY NUMBER --name NAME` does it; your teacher gives you the KEY.
course-begun = These labs were begun before, with other names and values, which the marker will see: { $labs }. To have your own there, begin the lab anew (in it: Esc x, Enter) and do its steps again.

explain-empty = nothing was piped in, so your words stay as they were
explain-how = Write above this line, then save and leave the editor. In nano: Ctrl-O and Enter, Ctrl-X. In vi: i to begin writing; Esc, then :wq and Enter at the end.
explain-saved = Saved, on { $lab }: { $length }. You can go on writing at any time.
unreadable-nothing = it is no hand-in of this program; ask for the file that `terrarium submit` wrote
unreadable-archive = it is an archive; unpack it first
unreadable-damaged = it is cut off or damaged, or the report without its evidence; ask for the file that `terrarium submit` wrote
unreadable-large = it unpacks to more than any course is
unreadable-world = its evidence tells of a world that cannot be
grade-look = To look at
grade-open = not passed
grade-shown = shown by the program, not done
grade-refuted = not shown by its evidence
grade-edited = changed after it was written
grade-if-own = if a person finds that it is the student's own work: { $points } points
grade-words = The work of { $who }. In your own words: { $told } labs. The points for that your teacher gives.
grade-waits = The work of { $who }. Somebody will look at this hand-in; until then it has no points.
ask-why = In “{ $step }” you were asked: { $ask } What came out in your run, and why?
grade-sum =
    Labs that count (--lab chooses them): { $labs }
    Students: { $all }, to look at: { $look }, unreadable: { $unreadable }
    The points are for what was done; those for the students' own words are yours to give.
grade-between = ;{" "}
grade-one = Gradescope's form is of one hand-in; name one file
grade-missing = no such file
grade-key = nobody here joined the course with the key `{ $key }`; is it the right one?
doubt-unreadable = cannot be marked: { $why }
doubt-copied = the same run as in { $from }
doubt-words = the same words as in { $file }, perhaps quoted by both: “{ $words }”
doubt-seed = done with the names and values of { $of }: that student's work, or a slip when joining
doubt-edited = { $pages ->
    [one] one page was changed after it was written
   *[other] { $pages } pages were changed after they were written
}
doubt-refuted = { $steps ->
    [one] one step is not shown by its evidence
   *[other] { $steps } steps are not shown by their evidence
}
doubt-number = { $file } has the same number, but another name: ask whose it is
doubt-another = handed in the work of { $of }: ask
doubt-says = the page says { $who }, its evidence does not
doubt-page = the page is not as it was written; `terrarium report FILE` writes it anew
doubt-edition = done with other lab files than yours: { $labs }. Your checks do not see all that was passed then: mark with the old files, or decide
doubt-old = done on { $day }, long before it was handed in
doubt-last = of this student's files this one counts, and not { $other }
doubt-given = this student's work was handed in by { $by }: ask who has it from whom
doubt-key = joined with another course key
doubt-before = begun before joining the course, or under another number or key: { $labs }
doubt-nobody = has no student number

help-report-examples =
    Examples:
      terrarium report                      homework.html and homework.md, here
      terrarium report --pdf                and homework.pdf
      terrarium report 20231234.html        somebody's hand-in, written anew
help-submit-examples =
    Examples:
      terrarium submit                      NUMBER.html, after it has said what is in it
      terrarium submit --yes --out x.html   without a question

    The file is your report, with the evidence of the steps that you passed at its end, for `terrarium grade`. Nothing is sent anywhere: you hand the file in yourself.
help-explain-examples =
    Examples:
      terrarium explain             what is to be explained, and what is written
      terrarium explain partition   the lab raft-partition-safety, in your editor
help-course-examples =
    Examples:
      terrarium course join cloud-2026 20231234 --name 'Li Hua'
      terrarium course                      who you are

    The names, values and faults of your labs come from the course's key and your number.
help-grade-examples =
    Examples:
      terrarium grade --course cloud-2026 hand-ins    a table; JSON where it is piped
      terrarium grade --course cloud-2026 --csv hand-ins > marks.csv
      terrarium grade --course cloud-2026 --lab partition --lab union hand-ins
      terrarium grade --course cloud-2026 --gradescope hand-in.html

    A passed step gives its points; each hint takes a tenth of them, and who did it after it had been shown gets half; second tries and predictions that came out otherwise cost nothing. Every check looks again, at the evidence in the hand-in. The points for what a student explains in own words are yours to give.

    Without --lab the labs count of which somebody here handed in something; of a single hand-in, all.

    The seals find what was edited by hand, and not somebody who writes them anew; and no file shows who sat at the keyboard. What helps is to ask: for each student --csv has questions about the student's own run, with the answers. And to compare: a copy of last year's run, or of another group's, is found if those hand-ins are named too. `terrarium report FILE` writes a hand-in's page anew from its evidence, in your language.

progress-not-saved = Your progress is not being saved: { $why }
progress-evidence-not-saved = The evidence for this step could not be saved in { $folder }: { $why }
progress-set-aside = This lab's progress file was damaged, so the lab starts from the beginning. The file was kept as { $path }, and the steps you passed still count.
