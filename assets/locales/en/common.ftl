# Shared words and command-line usage errors.

length = { $n ->
    [one] one word
   *[other] { $n } words
}

list-more = { $name },{" "}
list-last = { $before } and { $last }
usage = usage: { $usage }
usage-UnknownArgument = unexpected argument `{ $arg }`; see `{ $name } --help`
usage-InvalidSubcommand = unknown command `{ $command }`; see `{ $name } --help`
usage-InvalidValue = invalid value `{ $value }` for { $arg }; possible values: { $valid }
usage-ValueValidation = invalid value `{ $value }` for { $arg }; see `{ $name } --help`
usage-no-value = { $arg } needs a value; see `{ $name } --help`
usage-MissingRequiredArgument = missing required argument: { $arg }
usage-ArgumentConflict = { $arg } cannot be used with { $other }

# Files
file-io = { $path }: { $why }
file-too-large = { $path } is larger than the limit of { $limit }; check that it is the right file
file-not-text = { $path } is not a text file; save it as plain text (UTF-8)
file-newer = { $path } has format version { $found }, but this release reads only up to version { $supported }; upgrade Terrarium. The file was not changed.
file-damaged = { $path } cannot be read ({ $why }); correct the file, or move it elsewhere to start without it. The file was not changed.
file-encoding-assumed = { $path } is not UTF-8; it was read as { $encoding }. If the text looks wrong, save the file as UTF-8.
