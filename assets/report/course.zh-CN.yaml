# 学生加入课程：terrarium course join 本文件 学号 --name 姓名
# 教师批改作业：terrarium grade --course 本文件 下载的压缩包.zip
schema: 1

# 每个学生的实验数据由课程口令生成。学生加入课程后请勿修改。
key: COURSE-KEY

# 报告封面：学校、课程、作业名称、班级、教师。班级或教师留空时，封面上会留出横线。
cover:
  school: ""
  course: ""
  assignment: ""
  class: ""
  teacher: ""

# 学生提交的文件名。其中的“学号”“姓名”“班级”会替换为学生的信息。
file_name: 学号_姓名_第五次作业

# 计分的实验。weight 是该实验的分值。
# 如需加入自编实验，请写 {folder: my-lab, weight: 10}，
# 再把 `terrarium course pack 本文件` 的输出发给学生。
labs:
  - {id: raft-election-replication, weight: 15}
  - {id: raft-partition-safety, weight: 10}
  - {id: union-file-system, weight: 15}
  - {id: how-glusterfs-works, weight: 10}
  - {id: glusterfs-fault-tolerance, weight: 15}
  - {id: volume-in-container, weight: 10}
  - {id: lxc-image-service, weight: 25}
