package akkord.protocol.services.queue.proto;

import akkord.protocol.grpc.v1.PolicyDefinition;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.queue.QueueName;
import com.google.common.base.Strings;
import java.util.Map;
import java.util.TreeMap;

/** Converts between policies and their protobuf messages. */
public final class PolicyProtos {
    private PolicyProtos() {}

    public static HostPolicy policy(PolicyDefinition in) {
        return new HostPolicy(
                host(in.getVirtualHost()),
                in.getName(),
                in.getOperator(),
                in.getPattern(),
                in.getApplyTo().isEmpty() ? "all" : in.getApplyTo(),
                in.getPriority(),
                Map.copyOf(in.getDefinitionMap()),
                Strings.emptyToNull(in.getAuthor()));
    }

    public static PolicyDefinition definition(HostPolicy policy) {
        return PolicyDefinition.newBuilder()
                .setVirtualHost(policy.host())
                .setName(policy.name())
                .setOperator(policy.operator())
                .setPattern(policy.pattern())
                .setApplyTo(policy.applyTo())
                .setPriority(policy.priority())
                .setAuthor(Strings.nullToEmpty(policy.author()))
                .putAllDefinition(new TreeMap<>(policy.definition()))
                .build();
    }

    /** Returns the virtual host that a request means. */
    public static String host(String requested) {
        return requested.isEmpty() ? QueueName.DEFAULT_HOST : requested;
    }
}
