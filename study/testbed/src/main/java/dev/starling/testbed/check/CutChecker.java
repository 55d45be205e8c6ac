package dev.starling.testbed.check;

import dev.starling.testbed.Control;
import dev.starling.testbed.ControlText;
import dev.starling.testbed.observe.Cuts;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Pace;
import dev.starling.testbed.run.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks that no message sent across a cut is delivered. */
final class CutChecker implements Checker {
    private final Cuts cuts = new Cuts();
    private final Set<Long> doomed = new HashSet<>();
    private String broken = "";
    private long stopped;
    private boolean wasCut;
    private boolean sentDuringCut;

    CutChecker() {}

    @Override
    public void saw(Observation observation) {
        sentDuringCut |= observation instanceof Observation.Sent && !cuts.none();
        // A cut takes effect when its command completes, and a heal when its command starts.
        if (observation instanceof Observation.Obeyed done && done.ok() && !Pace.concerns(done.command())) {
            cut(ControlText.parse(done.command()));
        } else if (observation instanceof Observation.Asked asked) {
            heal(ControlText.parse(asked.command()));
        } else if (observation instanceof Observation.Sent sent && !cuts.passes(sent.from(), sent.to())) {
            doomed.add(sent.message());
            stopped++;
        } else if (observation instanceof Observation.Lost lost) {
            doomed.remove(lost.sent().message());
        } else if (observation instanceof Observation.Received received
                && doomed.remove(received.sent().message())
                && broken.isEmpty()) {
            broken = "a " + received.sent().kind() + " passed from "
                    + received.sent().from() + " to " + received.sent().to() + ", which are cut";
        }
    }

    private void cut(Control control) {
        if (control instanceof Control.Cut(int one, int other)) {
            cuts.cut(one, other);
            wasCut = true;
        } else if (control instanceof Control.Partition(List<List<Integer>> parts)) {
            cuts.partition(parts);
            wasCut = true;
        }
    }

    private void heal(Control control) {
        if (control instanceof Control.Heal(int one, int other)) {
            cuts.heal(one, other);
        } else if (control instanceof Control.HealAll) {
            cuts.healAll();
        } else if (control instanceof Control.Shape) {
            // A new topology heals a random set of links, but never a partition.
            cuts.healLinks();
        }
    }

    @Override
    public Verdict verdict(Ending ending) {
        if (!broken.isEmpty()) {
            return Verdict.broken(broken);
        }
        if (!wasCut) {
            return Verdict.broken("nothing was cut");
        }
        return sentDuringCut
                ? Verdict.held(stopped + " messages stopped")
                : Verdict.broken("nothing was sent while a cut lasted");
    }
}
