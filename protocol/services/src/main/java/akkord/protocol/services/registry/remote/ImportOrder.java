package akkord.protocol.services.registry.remote;

import akkord.protocol.grpc.v1.SchemaVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Orders versions for an import: by id, which the registry stores best, but each after the versions that it references. */
final class ImportOrder {

    private record Key(String subject, int version) {}

    private ImportOrder() {}

    /** References that are missing, or that form a cycle, are left for the registry to refuse. */
    static List<SchemaVersion> of(Collection<SchemaVersion> versions) {
        Map<Key, SchemaVersion> unvisited = new HashMap<>();
        versions.forEach(version -> unvisited.put(key(version), version));
        List<SchemaVersion> ordered = new ArrayList<>();
        for (SchemaVersion root : versions.stream()
                .sorted(Comparator.comparingInt(SchemaVersion::getId))
                .toList()) {
            Deque<SchemaVersion> path = new ArrayDeque<>();
            if (unvisited.remove(key(root)) != null) path.push(root);
            while (!path.isEmpty()) {
                Optional<Key> next = path.element().getSchema().getReferencesList().stream()
                        .map(reference -> new Key(reference.getSubject(), reference.getVersion()))
                        .filter(unvisited::containsKey)
                        .findFirst();
                if (next.isPresent()) path.push(Objects.requireNonNull(unvisited.remove(next.get())));
                else ordered.add(path.pop());
            }
        }
        return ordered;
    }

    private static Key key(SchemaVersion version) {
        return new Key(version.getSubject(), version.getVersion());
    }
}
