name: lesson-space
about: An administrator removes a member of a space during a partition, and the devices agree again when it ends.
demo: space
event:
  - do: write dave milk
    press: Let Dave add milk
    expect: {agree: true, aliceList: milk}
    check: Every member gets a change
    say: >-
      Four persons share a shopping list in a space, which is an encrypted store with a list of members. Each device has its own copy, and
      there is no server. Alice is the administrator, and the others may write. Dave adds milk. Who will see it?
    see: >-
      Everyone does. Dave's device signs the change and encrypts it with the space's key. Each other device checks the signature against
      its own list of members.
  - do: partition carol dave; write carol bread; write bob eggs
    press: Split the network
    expect: {agree: false, aliceList: "eggs, milk", daveList: "bread, milk"}
    check: Both sides of a partition can write
    say: Carol and Dave lose their connection to Alice and Bob. Then Carol adds bread, and Bob adds eggs. Which side has to wait?
    see: >-
      Neither. A space stays available during a partition, at the price that its copies differ for a while (Gilbert and Lynch, "Brewer's
      Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services", 2002).
  - do: remove dave
    press: Remove Dave
    expect: {aliceMembers: 3, bobMembers: 3, carolMembers: 4, daveMembers: 4}
    check: A removal takes effect on one side first
    say: Dave's laptop has been stolen. You are Alice, and you remove Dave while the partition lasts. Which devices will know?
    see: >-
      Only Alice's and Bob's. The removal is a signed entry in the space's log, and travels like any other change. It also replaces the
      key, and encrypts the new one for each remaining member, including Carol.
  - do: write dave beer; write alice cake
    press: Let the thief write
    expect: {carolList: "beer, bread, milk", aliceList: "cake, eggs, milk"}
    check: A device that has not heard of the removal accepts the removed member's change
    say: The thief adds beer with Dave's laptop, and Alice adds cake with the new key. Will Carol's device accept the beer?
    see: It does, because Dave is still a member in her copy. No device can act on a removal of which it has not heard.
  - do: heal
    press: End the partition
    expect: {agree: true, carolList: "bread, cake, eggs, milk", daveMembers: 3}
    check: The members agree, and the removed member's late change is hidden
    say: The partition ends. Dave has added both milk and beer. Which of them will stay on the list, and will the stolen laptop get the cake?
    see: >-
      The milk stays, and Carol's device hides the beer. The removal names the last change by Dave that Alice had seen, and Dave's later
      changes do not count. Timestamps could not decide this, because a thief can backdate them. The laptop gets the eggs, which
      Bob added while Dave was a member, but not the cake, which has the new key.
  - do: restore dave
    press: Accept the hidden change
    expect: {agree: true, bobList: "beer, bread, cake, eggs, milk", bobMembers: 3}
    check: An administrator can restore hidden changes without readmitting their author
    say: It turns out that there was no thief. Dave had only mislaid the laptop, and has added the beer. Is that change lost?
    see: >-
      No. The devices have hidden it, but not deleted it, so Alice can accept it. The laptop stays removed until Dave gets a new
      invitation.
