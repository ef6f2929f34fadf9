package akkord.protocol.door.kafka.handler;

import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import java.util.Set;

/** What may be done with a kind of resource, as the bits that descriptions carry. */
public enum Operations {
    TOPIC(ResourceType.TOPIC),
    GROUP(ResourceType.GROUP),
    CLUSTER(ResourceType.CLUSTER);

    /** In an answer to a client that did not ask. */
    static final int NOT_ASKED = Integer.MIN_VALUE;

    private final int bits;

    Operations(ResourceType type) {
        this.bits = bitsOf(type.operations());
    }

    /** Of a caller who may do everything. */
    public int bits(boolean asked) {
        return asked ? bits : NOT_ASKED;
    }

    /** What a caller with these rights has of {@link #bits}; none, unless it may see the resource. */
    public static int narrowed(int bits, Rights rights, Resource resource) {
        if (bits == NOT_ASKED || rights.subject() == null) return bits;
        return rights.sees(resource) ? bitsOf(rights.operations(resource)) : 0;
    }

    public static int onCluster(boolean asked, Rights rights) {
        return narrowed(CLUSTER.bits(asked), rights, Resource.CLUSTER);
    }

    private static int bitsOf(Set<Operation> operations) {
        return operations.stream().mapToInt(operation -> 1 << operation.code()).sum();
    }
}
