package akkord.protocol.door.kafka.share;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A member for each test, with the keepers it meets and the log of partition 0. */
class ShareCalls {

    @TempDir
    Path folder;

    ShareClient member;
    ScriptedKeepers keepers;
    KeptLog log;

    @BeforeEach
    void open() throws IOException {
        member = new ShareClient(folder);
        keepers = member.keepers;
        log = member.logs.get(0);
    }

    @AfterEach
    void close() {
        member.close();
    }
}
