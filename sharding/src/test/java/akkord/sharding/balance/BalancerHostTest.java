package akkord.sharding.balance;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akkord.protocol.balance.BalanceAccess;
import akkord.protocol.balance.BalanceMessage;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.LogFolders;
import akkord.sharding.ask.WellKnown;
import akkord.sharding.event.ClusterLog;
import akkord.sharding.metadata.ImageCache;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The actor receives both local requests and the unwrapped messages of other nodes. */
class BalancerHostTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    @Test
    void answersLocalRequestsAndOtherNodes(@TempDir Path folder) {
        // this id makes the node the controller's, so that the request stays local
        int id = MetadataImage.EMPTY.controllerNode();
        BalanceAccess balance = BalancerHost.start(
                kit.system(),
                new BalanceContext(
                        id,
                        BrokerSettings.DEFAULTS,
                        new ImageCache(1),
                        new NoPartitions(),
                        LogFolders.only(folder),
                        new SilentController(),
                        new ClusterLog(id, 1, Clock.systemUTC()),
                        node -> Optional.empty()));
        assertThat(balance.ask(replyTo -> new BalanceMessage.DescribeBalance(List.of(), replyTo)))
                .succeedsWithin(TIMEOUT);

        TestProbe<BalanceMessage> replies = kit.createTestProbe();
        WellKnown.tell(kit.system(), kit.system().address(), "balancer", new BalanceMessage.ReportLoads(replies.ref()));
        assertThat(replies.expectMessageClass(BalanceMessage.Loads.class, TIMEOUT)
                        .node())
                .isEqualTo(id);
    }

    private static final class SilentController implements ControllerAccess {
        @Override
        public <R> CompletionStage<R> ask(Function<ActorRef<R>, ControllerCommand> command) {
            return new CompletableFuture<>();
        }
    }

    private static final class NoPartitions implements LocalPartitions {
        @Override
        public @Nullable LocalPartition find(TopicPartition partition) {
            return null;
        }

        @Override
        public Collection<LocalPartition> all() {
            return List.of();
        }
    }
}
