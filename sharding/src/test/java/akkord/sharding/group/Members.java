package akkord.sharding.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupCommand.Locate;
import akkord.protocol.group.GroupReply.Located;
import akkord.sharding.settings.ConfigLayers;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Members of a cluster with a node's settings, but without its actors. */
public final class Members implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final Duration ASK_AGAIN = Duration.ofMillis(100);

    private static final String SETTINGS = """
            akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            akka.cluster.roles = [controller]
            """;

    final List<ActorSystem<?>> systems = new CopyOnWriteArrayList<>();

    /** Starts a member, and returns when it is up. */
    public ActorSystem<?> start(String... moreSettings) {
        ActorSystem<?> system = ActorSystem.create(
                Behaviors.empty(),
                "akkord",
                ConfigFactory.parseString(SETTINGS + String.join("\n", moreSettings))
                        .withFallback(ConfigLayers.load(null, List.of(), new Properties())
                                .effective()));
        systems.add(system);
        Cluster cluster = Cluster.get(system);
        cluster.manager()
                .tell(Join.create(Cluster.get(systems.get(0)).selfMember().address()));
        TestProbe.create(system).awaitAssert(PATIENCE, ASK_AGAIN, () -> assertThat(
                        cluster.selfMember().status())
                .isEqualTo(MemberStatus.up()));
        return system;
    }

    /** A group's coordinator that knows only its node. */
    static Behavior<GroupCommand> coordinator(int node) {
        return Behaviors.receive(GroupCommand.class)
                .onMessage(Locate.class, locate -> {
                    locate.replyTo().tell(new Located(node));
                    return Behaviors.same();
                })
                .onMessageEquals(GroupCommand.Stop.STOP, Behaviors::stopped)
                .build();
    }

    @Override
    public void close() {
        for (ActorSystem<?> system : systems) system.terminate();
        for (ActorSystem<?> system : systems)
            system.getWhenTerminated()
                    .toCompletableFuture()
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
    }
}
