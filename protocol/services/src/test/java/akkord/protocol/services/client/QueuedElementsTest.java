package akkord.protocol.services.client;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.stream.BoundedSourceQueue;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class QueuedElementsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ActorTestKit KIT = ActorTestKit.create();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void listsArePassedOnInOrder() {
        Source<List<Integer>, ?> lists = Source.from(List.of(List.of(1, 2), List.<Integer>of(), List.of(3)));

        assertThat(lists.via(QueuedElements.<Integer>ofLists()).runWith(Sink.seq(), KIT.system()))
                .succeedsWithin(PATIENCE)
                .isEqualTo(List.of(1, 2, 3));
    }

    @Test
    void anIdleStreamDoesNotKeepItsLastElement() {
        TestProbe<WeakReference<byte[]>> passed = KIT.createTestProbe();
        BoundedSourceQueue<List<byte[]>> lists = Source.<List<byte[]>>queue(1)
                .via(QueuedElements.<byte[]>ofLists())
                .to(Sink.foreach(element -> passed.ref().tell(new WeakReference<>(element))))
                .run(KIT.system());

        assertThat(lists.offer(List.of(new byte[1])).isEnqueued()).isTrue();

        WeakReference<byte[]> last = passed.receiveMessage(PATIENCE);
        passed.awaitAssert(PATIENCE, () -> {
            System.gc();
            assertThat(last.get()).isNull();
            return null;
        });
        lists.complete();
    }
}
