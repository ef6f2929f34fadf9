package akkord.protocol.schemas.json;

import akkord.protocol.schemas.limits.Steps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tells whether two subschemas have the same constraints, following their references. */
final class Equivalence {

    private record Pair(Subschema one, Subschema other) {}

    private final Steps steps;
    private final Set<Pair> equal = new HashSet<>();
    private final Set<Pair> different = new HashSet<>();

    Equivalence(Steps steps) {
        this.steps = steps;
    }

    boolean holds(Subschema one, Subschema other) {
        List<Pair> assumed = new ArrayList<>();
        if (compare(one, other, assumed)) return true;
        assumed.forEach(equal::remove);
        return false;
    }

    /** A pair counts as equal while it is being compared, which ends the cycles. */
    private boolean compare(Subschema first, Subschema second, List<Pair> assumed) {
        steps.take();
        Subschema one = first.target();
        Subschema other = second.target();
        if (one.validator == null || other.validator == null) return one == other;
        Pair pair = new Pair(one, other);
        if (different.contains(pair)) return false;
        if (!equal.add(pair)) return true;
        assumed.add(pair);
        boolean isSame = one.values.equals(other.values)
                && one.lists.keySet().equals(other.lists.keySet())
                && one.maps.keySet().equals(other.maps.keySet())
                && one.lists.keySet().stream().allMatch(name -> lists(one.list(name), other.list(name), assumed))
                && one.maps.keySet().stream().allMatch(name -> maps(one.map(name), other.map(name), assumed));
        if (!isSame) different.add(pair);
        return isSame;
    }

    private boolean lists(List<Subschema> one, List<Subschema> other, List<Pair> assumed) {
        if (one.size() != other.size()) return false;
        for (int i = 0; i < one.size(); i++) if (!compare(one.get(i), other.get(i), assumed)) return false;
        return true;
    }

    private boolean maps(Map<String, Subschema> one, Map<String, Subschema> other, List<Pair> assumed) {
        if (one.size() != other.size()) return false;
        for (Map.Entry<String, Subschema> entry : one.entrySet()) {
            Subschema counterpart = other.get(entry.getKey());
            if (counterpart == null || !compare(entry.getValue(), counterpart, assumed)) return false;
        }
        return true;
    }
}
