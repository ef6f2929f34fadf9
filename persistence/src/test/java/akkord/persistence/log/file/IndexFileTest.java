package akkord.persistence.log.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexFileTest {

    @TempDir
    Path folder;

    /** The sizes are around those of the buffer and of the block that a search reads at once. */
    @ParameterizedTest
    @ValueSource(ints = {1, 128, 129, 512, 513, 641, 3_000})
    void aSearchFindsEachEntryInTheFileAndInTheBuffer(int entries) throws IOException {
        FileCache files = new FileCache(4);
        IndexFile index = IndexFile.open(files, folder.resolve("0.log"), LogFiles.INDEX_SUFFIX, 8);
        for (int number = 0; number < entries; number++) index.append(10L * number, number);

        assertThat(index.last(entry -> entry.getInt(0) < 0)).isNull();
        for (int number = 0; number < entries; number++) {
            int sought = 10 * number + 5;
            ByteBuffer found = index.last(entry -> entry.getInt(0) <= sought);
            assertThat(found.getInt(4)).isEqualTo(number);
        }
        index.delete();
    }
}
