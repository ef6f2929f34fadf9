package akkord.protocol.door.mqtt.shard;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.mqtt.state.HeapTable;
import akkord.protocol.door.mqtt.state.SortedTable;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCacheTest {

    private static final int HEAP_BYTES = 256 << 10;

    private static final SortedTable.Codec<String> TEXT = new SortedTable.Codec<>() {
        @Override
        public ByteString encode(String value) {
            return ByteString.copyFromUtf8(value);
        }

        @Override
        public String decode(String key, ByteString bytes) {
            return bytes.toStringUtf8();
        }

        @Override
        public long weight(String value) {
            return value.length();
        }
    };

    @Test
    void aTableActsAsOneInTheHeapWhileItsHeapAndItsFilesStayBounded(@TempDir Path parent) throws IOException {
        Path folder = parent.resolve("cache");
        Random random = new Random(1);
        SortedTable<String> model = new HeapTable<>(TEXT);
        try (DiskCache cache = new DiskCache(folder, HEAP_BYTES)) {
            SortedTable<String> table = cache.create(TEXT);
            DiskCache.Table<String> other = cache.create(TEXT);
            for (int step = 0; step < 30_000; step++) {
                String key = "a\0" + random.nextInt(4000);
                String value = step + "x".repeat(random.nextInt(100) == 0 ? 40_000 : 300);
                assertThat(table.get(key)).isEqualTo(model.get(key));
                assertThat(table.weight(key)).isEqualTo(model.weight(key));
                assertThat(table.higherKey(key)).isEqualTo(model.higherKey(key));
                if (random.nextInt(4) == 0) List.of(table, model).forEach(each -> each.remove(key));
                else List.of(table, model).forEach(each -> each.put(key, value));
                if (step < 3000) other.put(key, value);
                if (step == 3000) other.drop();
                assertThat(cache.heapBytes()).isLessThanOrEqualTo(HEAP_BYTES);
            }
            try (Stream<Path> files = Files.walk(folder)) {
                assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                        .as("the files of 2 MB of values")
                        .isBetween(1L << 20, 10L << 20);
            }
        }
        assertThat(folder).doesNotExist();
    }
}
