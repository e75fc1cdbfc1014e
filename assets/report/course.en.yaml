# Students join with:  terrarium course join THIS-FILE NUMBER --name NAME
# You grade with:      terrarium grade --course THIS-FILE DOWNLOAD.zip
schema: 1

# Each student's lab values come from this key. Do not change it once students have joined.
key: COURSE-KEY

# The report's cover. An empty class or teacher becomes a blank line to fill in.
cover:
  school: ""
  course: ""
  assignment: ""
  class: ""
  teacher: ""

# The name of each student's files. It may use {number}, {name} and {class}.
file_name: "{number}_{name}"

# The labs that count. A weight is the number of points that the lab is worth.
# To add a lab of your own, write {folder: my-lab, weight: 10} and hand out the output of
# `terrarium course pack THIS-FILE`.
labs:
  - {id: raft-election-replication, weight: 15}
  - {id: raft-partition-safety, weight: 10}
  - {id: union-file-system, weight: 15}
  - {id: how-glusterfs-works, weight: 10}
  - {id: glusterfs-fault-tolerance, weight: 15}
  - {id: volume-in-container, weight: 10}
  - {id: lxc-image-service, weight: 25}
