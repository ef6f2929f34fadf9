package akkord.actors.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.CatalogChange;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.persistence.tier.core.SegmentList;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The keeper with a journal, and with every message and event serialized. */
class CatalogKeeperTest {

    private static final String ID = "topic.0.0";

    private final ActorTestKit kit = ActorTestKit.create(
            "catalog",
            ConfigFactory.parseString("""
            akka.actor.serialize-messages = on
            akka.actor.no-serialization-verification-needed-class-prefix = ["akka.", "akkord.actors.gather.", "java."]
            akka.persistence.testkit.events.serialize = on
            akka.persistence.testkit.snapshots.serialize = on
            """)
                    .withFallback(PersistenceTestKitPlugin.config())
                    .withFallback(PersistenceTestKitSnapshotPlugin.config())
                    .withFallback(ConfigFactory.load()));

    private ActorRef<CatalogCommand> keeper = kit.spawn(CatalogKeeper.create(ID, self -> {}));
    private final Catalogs catalogs =
            (id, command) -> AskPattern.ask(keeper, command::apply, Duration.ofSeconds(30), kit.scheduler());

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private void restart() {
        keeper.tell(CatalogCommand.Stop.STOP);
        kit.createTestProbe().expectTerminated(keeper, Duration.ofSeconds(30));
        keeper = kit.spawn(CatalogKeeper.create(ID, self -> {}));
    }

    private Catalog attach(int epoch) {
        return catalogs.attach(ID, epoch).toCompletableFuture().join();
    }

    private Catalog add(Catalog catalog, int count) {
        CatalogChange change = new CatalogChange(
                0,
                Long.MAX_VALUE,
                SegmentList.of(LongStream.range(catalog.endOffset(), catalog.endOffset() + count)
                        .mapToObj(offset -> new RemoteSegment(
                                offset, offset + 1, -offset, Integer.MAX_VALUE, 90, -1, 1_800_000_000_000L, 0, 3))
                        .toList()));
        catalogs.require(
                        ID,
                        replyTo -> new CatalogCommand.Change(catalog.leaderEpoch(), catalog.version(), change, replyTo))
                .toCompletableFuture()
                .join();
        return catalog.changed(change);
    }

    @Test
    void aCatalogOfSeveralPagesSurvivesSnapshotsAndARestart() {
        Catalog catalog = attach(3);
        for (int i = 0; i < 210; i++) catalog = add(catalog, 20);

        restart();

        assertThat(attach(4)).isEqualTo(catalog.attached(4));
        assertThat(catalog.segments().size()).isGreaterThan(2 * CatalogKeeper.PAGE_SEGMENTS);
    }

    @Test
    void aDeposedLeaderAndARepeatedChangeAreRefused() {
        Catalog first = attach(3);
        Catalog second = add(first, 1);

        assertThatThrownBy(() -> add(first, 1)).hasMessageContaining("version 2");
        attach(4);
        restart();
        assertThatThrownBy(() -> add(second, 1)).hasMessageContaining("leader epoch 4");
        assertThatThrownBy(() -> attach(3)).hasMessageContaining("leader epoch 4");
    }

    @Test
    void aForgottenCatalogIsEmpty() {
        add(attach(3), 5);

        catalogs.require(ID, CatalogCommand.Forget::new).toCompletableFuture().join();

        assertThat(attach(0)).isEqualTo(Catalog.EMPTY.attached(0));
    }
}
