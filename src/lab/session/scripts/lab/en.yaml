title: Golden
steps:
  kill:
    title: Kill a follower
    goal: Kill a follower and wait for a new term.
    do: [Kill it.]
    hints: [About the question., About the command.]
    debrief: Done.
    says:
      two-down: Two nodes are down.
      # The wording must not affect the remedy.
      frozen: Time is frozen, but you need neither `Esc u` nor `ls`
    predict:
      survives: {ask: 'Does the cluster survive?'}
