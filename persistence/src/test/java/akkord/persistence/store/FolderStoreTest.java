package akkord.persistence.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderStoreTest {

    @Test
    void aFolderThatVanishesDuringAWriteIsNotCreatedAgain(@TempDir Path parent) throws IOException {
        Path root = Files.createDirectory(parent.resolve("store"));
        Content deletingTheRoot = new Content() {
            @Override
            public long length() {
                return 0;
            }

            @Override
            public int crc32c() {
                return 0;
            }

            @Override
            public InputStream open() {
                assertThat(root.toFile().delete()).isTrue();
                return InputStream.nullInputStream();
            }
        };

        assertThatThrownBy(() -> new FolderStore(root, "").put("cluster/topic/object", deletingTheRoot))
                .isInstanceOf(StoreException.class);
        assertThat(root).doesNotExist();
    }
}
