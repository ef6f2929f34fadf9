package akkord.protocol.door.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;
import org.junit.jupiter.api.Test;

class HeldResponseTest {

    private static final int MIB = 1 << 20;

    /** Followers may hold 6 MiB of it. */
    private final MemoryBudget memory = new MemoryBudget(new MemoryLimits(MIB, 16 * MIB, 1, 1), Runnable::run, () -> 0);

    @Test
    void aResponseMakesFetchesSmallerUntilItsLastFollowerHasWrittenIt() {
        ByteBuf frame = Unpooled.buffer(4 * MIB);
        ReferenceCounted held = HeldResponse.retain(frame, memory);
        held.retain();
        frame.release();

        held.release();
        assertThat(HeldResponse.bytesToAsk(memory, 2 * MIB)).isEqualTo(MIB);

        held.release();
        assertThat(HeldResponse.bytesToAsk(memory, 2 * MIB)).isEqualTo(2 * MIB);
        assertThat(frame.refCnt()).isZero();
    }

    @Test
    void clientsDoNotMakeFetchesSmaller() {
        memory.open(Pool.KAFKA_IN_FLIGHT).add(32 * MIB);

        assertThat(HeldResponse.bytesToAsk(memory, 2 * MIB)).isEqualTo(2 * MIB);
    }
}
