package akkord.protocol.door.kafka.handler;

import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import java.util.Set;

/** The operations of a resource type, as the bit field of authorized operations in describe responses. */
public enum Operations {
    TOPIC(ResourceType.TOPIC),
    GROUP(ResourceType.GROUP),
    CLUSTER(ResourceType.CLUSTER);

    /** The value if the client did not request authorized operations. */
    static final int NOT_ASKED = Integer.MIN_VALUE;

    private final int bits;

    Operations(ResourceType type) {
        this.bits = bitsOf(type.operations());
    }

    /** The bit field for a caller with all rights. */
    public int bits(boolean asked) {
        return asked ? bits : NOT_ASKED;
    }

    /** Narrows {@link #bits} to the caller's rights; 0 if it may not see the resource. */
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
