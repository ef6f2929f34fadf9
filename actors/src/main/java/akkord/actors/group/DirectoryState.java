package akkord.actors.group;

import akkord.actors.group.DirectoryEvent.Listed;
import akkord.actors.group.DirectoryEvent.Unlisted;
import akkord.actors.group.core.GroupPersisted;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a directory, by name. Mutable, because there may be thousands. Only the directory's actor uses it;
 * snapshots get a {@link #copy}.
 *
 * @param groups is not copied, so the caller must not use it afterwards
 */
record DirectoryState(Map<String, Listed> groups) implements GroupPersisted {

    static DirectoryState empty() {
        return new DirectoryState(new HashMap<>());
    }

    @Nullable
    Listed find(String group) {
        return groups.get(group);
    }

    Collection<Listed> all() {
        return groups.values();
    }

    /** @return this */
    DirectoryState with(DirectoryEvent event) {
        if (event instanceof Listed listed) groups.put(listed.group(), listed);
        else if (event instanceof Unlisted unlisted) groups.remove(unlisted.group());
        return this;
    }

    /** A copy that later events do not affect. */
    DirectoryState copy() {
        return new DirectoryState(new HashMap<>(groups));
    }
}
