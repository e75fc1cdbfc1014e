# Where files are stored, and what a brick records about them.
pool 4
volume d server{1,2,3}:/data/d
for f in a b c d e f g h file1.txt 数据; do echo $f >/mnt/d/$f; done
mkdir -p /mnt/d/dir/sub; touch /mnt/d/dir/copy-test-{01..12}
files server{1,2,3}:/data/d
xattrs 'dht$' . server{1,2,3}:/data/d
xattrs 'dht$' dir server{1,2,3}:/data/d
xattrs 'dht$' dir/sub server{1,2,3}:/data/d
getfattr --absolute-names -n trusted.glusterfs.pathinfo /mnt/d/a
rm -r /mnt/d/dir; mv /mnt/d/a /mnt/d/renamed; mv /mnt/d/b /mnt/d/moved
files server{1,2,3}:/data/d
xattrs linkto '*' server{1,2,3}:/data/d
kill_brick d server2:/data/d; connected d 2
ls /mnt/d
for f in c d e f g h; do cat /mnt/d/$f; done
for f in 1 2 3 4 5 6; do touch /mnt/d/new$f; done
mkdir /mnt/d/dir{1,2,3,4}
g volume start d force; connected d 3
ls /mnt/d
volume dr replica 2 server{1,2,3,4}:/data/dr
for f in a b c d e f; do echo $f >/mnt/dr/$f; done
files server{1,2,3,4}:/data/dr
volume arb replica 3 arbiter 1 server{1,2,3}:/data/arb
cd /mnt/arb; mkdir dir; echo hello >dir/f; ln dir/f hard; ln -s dir/f soft; chmod 600 hard; cd
setfattr -n user.colour -v green /mnt/arb/hard; getfattr --absolute-names -d /mnt/arb/hard
files server{1,2,3}:/data/arb
stat -c %h /data/arb/hard /mnt/arb/hard
getfattr --absolute-names -m . /data/arb/hard | sort
getfattr --absolute-names -m . /data/arb/dir | sort
getfattr --absolute-names -m . /data/arb | sort
ls -A /mnt/arb
ls -A /data/arb
mkdir /mnt/arb/.glusterfs
rmdir /mnt/arb/dir
