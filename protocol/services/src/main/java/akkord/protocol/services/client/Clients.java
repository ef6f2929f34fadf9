package akkord.protocol.services.client;

import akka.actor.typed.ActorSystem;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.Queues;
import com.google.common.base.Suppliers;
import com.typesafe.config.Config;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes each {@link Client}, and holds the pools and limits that all clients of a node share. They are created at first use, so a
 * node's start does not wait for them. Their settings are in {@code akkord.http}, where they were first released. Any thread.
 */
public final class Clients {

    /** Opens a connection's access to a virtual host. */
    public interface VirtualHosts {
        CompletionStage<VirtualHost> open(Login login, String name, Connection connection);
    }

    private final MetadataCache metadata;
    private final MemoryBudget memory;
    private final Supplier<Producers> producers;
    private final Supplier<HeldRecords> heldRecords;
    private final Supplier<FollowSettings> followSettings;
    private final Function<CallerServices, Queues> queues;
    private final VirtualHosts virtualHosts;

    /** @param queues opens a connection's access to the work queues */
    public Clients(
            ActorSystem<?> system,
            MetadataCache metadata,
            Function<CallerServices, Queues> queues,
            VirtualHosts virtualHosts) {
        this.metadata = metadata;
        this.virtualHosts = virtualHosts;
        this.queues = queues;
        Config http = system.settings().config().getConfig("akkord.http");
        memory = NodeMemory.of(system);
        producers = Suppliers.memoize(() -> new Producers(system, http));
        heldRecords = Suppliers.memoize(() -> HeldRecords.from(http, NodeMemory.of(system)));
        followSettings = Suppliers.memoize(() -> FollowSettings.from(http.getConfig("follow")));
    }

    public Client of(CallerServices services) {
        return new Client(services, this);
    }

    /** For a door that fetches by itself and holds the records until its client takes them. */
    public HeldRecords heldRecords() {
        return heldRecords.get();
    }

    Queues queues(CallerServices services) {
        return queues.apply(services);
    }

    VirtualHosts virtualHosts() {
        return virtualHosts;
    }

    boolean allows(Feature feature) {
        return metadata.image().allows(feature);
    }

    MemoryBudget memory() {
        return memory;
    }

    Producers producers() {
        return producers.get();
    }

    FollowSettings followSettings() {
        return followSettings.get();
    }
}
