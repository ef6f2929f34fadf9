package akkord.sharding.cli.queue;

import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.BindingEnd;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The parameters that name a binding. */
final class BindingOptions {

    @Mixin
    private final HostOption host = new HostOption();

    @Parameters(paramLabel = "EXCHANGE", description = "The exchange's name.")
    private String exchange = "";

    @ArgGroup(multiplicity = "1")
    private OtherEnd other = new OtherEnd();

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "The binding's key or pattern. From a topic: the routing key of records without a key.")
    private String key = "";

    @Option(
            names = "--arguments",
            paramLabel = "JSON",
            description = "For a headers exchange: the headers to match, and x-match.")
    private String arguments = "";

    private static final class OtherEnd {
        @Option(names = "--to-queue", paramLabel = "QUEUE", description = "Routes to this queue.")
        @Nullable
        String toQueue;

        @Option(names = "--to-exchange", paramLabel = "EXCHANGE", description = "Routes to this exchange.")
        @Nullable
        String toExchange;

        @Option(names = "--to-topic", paramLabel = "TOPIC", description = "Routes to this plain topic.")
        @Nullable
        String toTopic;

        @Option(
                names = "--from-topic",
                paramLabel = "TOPIC",
                description = "Publishes this topic's new records to the exchange.")
        @Nullable
        String fromTopic;
    }

    BindRequest request() {
        BindingDefinition.Builder binding = BindingDefinition.newBuilder()
                .setSource(end("exchange", exchange))
                .setKey(key)
                .setArguments(arguments);
        if (other.toQueue != null) binding.setDestination(end("queue", other.toQueue));
        if (other.toExchange != null) binding.setDestination(end("exchange", other.toExchange));
        if (other.toTopic != null) binding.setDestination(end("topic", other.toTopic));
        if (other.fromTopic != null)
            binding.setDestination(binding.getSource()).setSource(end("topic", other.fromTopic));
        return BindRequest.newBuilder()
                .setVirtualHost(host.name)
                .setBinding(binding)
                .build();
    }

    static BindingEnd end(String kind, String name) {
        return BindingEnd.newBuilder().setKind(kind).setName(name).build();
    }
}
