package akkord.protocol.services.client;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.MemoryBudget;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeldRecordsTest {

    private static final int MAX = 1 << 20;
    private static final int LEAST = 8 << 10;
    private static final int LARGE = 100_000;

    private final HeldRecords held = new HeldRecords(MAX, LEAST, MemoryBudget.unlimited());

    @Test
    void readersThatStallHoldLittleMoreThanTheBoundAndSmallRecordsGoOn() {
        List<HeldRecords.Share> stalled = stall(100, answer(0, 1000, 100));
        assertThat(held.share().take(List.of(answer(0, 1, LARGE))).isAll()).isTrue();
        List<HeldRecords.Share> large = stall(100, answer(0, 1, LARGE));

        assertThat(Stream.concat(stalled.stream(), large.stream())
                        .mapToLong(HeldRecords.Share::bytes)
                        .sum())
                .isLessThan(MAX + 100 * LEAST + 4 * LARGE);
        assertThat(held.share().take(List.of(answer(0, 5, 100))).isAll()).isTrue();
    }

    @Test
    void eachPartitionGoesOnAtTheFirstRecordThatFoundNoRoom() {
        stall(100, answer(0, 1, LARGE));

        HeldRecords.Taken taken =
                held.share().take(List.of(answer(10, 2, 100), answer(20, 1000, 100), answer(30, 1, 1)));

        assertThat(taken.isAll()).isFalse();
        int some = taken.partitions().get(1).getRecordsCount();
        assertThat(some).isBetween(1, 999);
        assertThat(taken.partitions().get(2).getRecordsList()).isEmpty();
        assertThat(taken.partitions()).map(PartitionRecords::getNextOffset).containsExactly(12L, 20L + some, 30L);
    }

    @Test
    void aRecordOfAnySizeWaitsForRoomWhichIsThenKeptForIt() {
        List<HeldRecords.Share> stalled = stall(100, answer(0, 1, LARGE));
        HeldRecords.Share reader = held.share();
        List<PartitionRecords> huge = List.of(answer(0, 1, 2 * MAX));

        assertThat(reader.take(huge).isAll()).isFalse();
        assertThat(reader.mayRead()).isFalse();
        stalled.forEach(HeldRecords.Share::close);
        assertThat(reader.mayRead()).isTrue();
        assertThat(held.share().take(huge).isAll()).isFalse();
        HeldRecords.Taken taken = reader.take(huge);
        assertThat(taken.isAll()).isTrue();

        reader.giveBack(taken.bytes());
        assertThat(held.share().take(huge).isAll()).isTrue();
    }

    @Test
    void whatIsHeldDoesNotKeepTheBatchThatItWasReadWith() {
        byte[] batch = new byte[MAX];
        PartitionRecords view = PartitionRecords.newBuilder()
                .addRecords(FetchedRecord.newBuilder().setValue(UnsafeByteOperations.unsafeWrap(batch, 0, 1)))
                .build();

        PartitionRecords taken = held.share().take(List.of(view)).partitions().get(0);
        Arrays.fill(batch, (byte) 1);

        assertThat(taken.getRecords(0).getValue().byteAt(0)).isZero();
    }

    private List<HeldRecords.Share> stall(int readers, PartitionRecords answer) {
        List<HeldRecords.Share> shares =
                Stream.generate(held::share).limit(readers).toList();
        shares.forEach(share -> share.take(List.of(answer)));
        return shares;
    }

    private static PartitionRecords answer(long from, int count, int valueBytes) {
        PartitionRecords.Builder answer = PartitionRecords.newBuilder().setNextOffset(from + count);
        ByteString value = ByteString.copyFrom(new byte[valueBytes]);
        for (int i = 0; i < count; i++)
            answer.addRecordsBuilder().setOffset(from + i).setValue(value);
        return answer.build();
    }
}
