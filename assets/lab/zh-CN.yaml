title: 我的实验
about: 用一两句话说明这个实验讲什么。

steps:
  write:
    title: 写入一个值
    goal: |
      向 leader 写入 `{key}`，看它怎样到达其他节点的日志。
    do: ['现在的 leader 是 {leader}。']
    hints:
      - '`lab status` 会显示谁是 leader。'
    debrief: |
      日志条目被**多数**节点保存之后才会提交。

  kill:
    title: leader 宕机
    goal: |
      杀掉 leader，观察另外两个节点。
    do: ['它会立刻终止，和 `kill -9` 一样。']
    hints:
      - 其余节点会先等一个选举超时。
    debrief: |
      三个节点中的两个就是多数：它们会选出新的 leader。
    says:
      a-follower: '你杀掉的是 follower。请先重新启动它，再杀掉 {leader}。'
    predict:
      goes-on:
        ask: 只剩两个节点时，还会有新的 leader 吗？
        options: {'yes': '会', 'no': '不会'}
        because: 三个中的两个就是多数。
