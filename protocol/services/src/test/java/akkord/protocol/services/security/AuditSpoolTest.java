package akkord.protocol.services.security;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.security.authorization.AuditEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditSpoolTest {

    @TempDir
    Path folder;

    @Test
    void aFloodOfFailedLoginsIsCountedAndDisplacesNoChange() throws IOException {
        AuditSpool spool = new AuditSpool(folder, 800);
        for (int guess = 0; guess < 100; guess++) spool.add(event("login_failed", "user " + guess % 50), guess);
        spool.add(event("change", "same"), 100);
        spool.add(event("change", "same"), 101);

        assertThat(drain(spool))
                .extracting(counted -> counted.event().event() + " " + counted.count())
                .containsExactly("login_failed 2", "login_failed 2", "dropped 96", "change 1", "change 1");
        assertThat(spool.add(event("login_failed", "later"), 102)).isTrue();
    }

    @Test
    void theNextProcessFindsTheEventsThatWereNotRemovedInTheirOrderAndWithTheirCounts() throws IOException {
        AuditSpool crashed = new AuditSpool(folder, 1 << 20);
        crashed.add(event("change", "in the topic"), 1);
        drain(crashed);
        List<AuditSpool.Counted> changes = IntStream.range(0, 1000)
                .mapToObj(n -> new AuditSpool.Counted(event("change", "größe\n" + n), n, 1))
                .toList();
        changes.forEach(change -> crashed.add(change.event(), change.millis()));
        for (int n = 0; n < 12; n++) crashed.add(event("refused", ""), 2000 + n);

        AuditSpool restarted = new AuditSpool(folder, 1 << 20);
        restarted.add(event("login", ""), 3000);

        List<AuditSpool.Counted> expected = new ArrayList<>(changes);
        expected.add(new AuditSpool.Counted(event("refused", ""), 2000, 12));
        expected.add(new AuditSpool.Counted(event("login", ""), 3000, 1));
        assertThat(drain(restarted)).isEqualTo(expected);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aTornLineCostsNoOtherEvent() throws IOException {
        new AuditSpool(folder, 800).add(event("change", "whole"), 1);
        Files.writeString(folder.resolve("000000000000"), "000000000001 2 {\"event\":\"cha", StandardOpenOption.APPEND);

        assertThat(drain(new AuditSpool(folder, 800)))
                .containsExactly(new AuditSpool.Counted(event("change", "whole"), 1, 1));
    }

    private static List<AuditSpool.Counted> drain(AuditSpool spool) {
        List<AuditSpool.Counted> all = new ArrayList<>();
        for (; !spool.oldest().isEmpty(); spool.removeOldest()) all.addAll(spool.oldest());
        return all;
    }

    private static AuditEvent event(String kind, String detail) {
        return new AuditEvent(kind, "", "", "", detail);
    }
}
