package dev.runbook.engine.runtime.journal;

import java.util.AbstractSet;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Set;

/** An immutable set of step indexes. A changed copy costs one bit for each step. */
final class StepSet extends AbstractSet<Integer> {
    private final BitSet bits;

    private StepSet(BitSet bits) {
        this.bits = bits;
    }

    /** Returns the argument itself if it is a step set. */
    static StepSet of(Set<Integer> steps) {
        if (steps instanceof StepSet same) {
            return same;
        }
        var bits = new BitSet();
        steps.forEach(bits::set);
        return new StepSet(bits);
    }

    StepSet with(int step, boolean isContained) {
        var next = (BitSet) bits.clone();
        next.set(step, isContained);
        return new StepSet(next);
    }

    @Override
    public boolean contains(Object element) {
        return element instanceof Integer step && step >= 0 && bits.get(step);
    }

    @Override
    public Iterator<Integer> iterator() {
        return bits.stream().iterator();
    }

    @Override
    public int size() {
        return bits.cardinality();
    }
}
