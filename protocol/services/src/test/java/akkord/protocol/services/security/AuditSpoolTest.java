package akkord.protocol.services.security;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.security.authorization.AuditEvent;
import org.junit.jupiter.api.Test;

class AuditBufferTest {
    @Test
    void aFloodOfFailedLoginsIsCountedAndDisplacesNoChange() {
        AuditBuffer buffer = new AuditBuffer(800);
        for (int guess = 0; guess < 100; guess++) buffer.add(event("login_failed", "user " + guess % 50), guess);
        buffer.add(event("change", "same"), 100);
        buffer.add(event("change", "same"), 101);

        assertThat(buffer.take(Long.MAX_VALUE))
                .extracting(counted -> counted.event().event() + " " + counted.count())
                .containsExactly("login_failed 2", "login_failed 2", "dropped 96", "change 1", "change 1");
        assertThat(buffer.add(event("login_failed", "later"), 102)).isTrue();
    }

    private static AuditEvent event(String kind, String detail) {
        return new AuditEvent(kind, "", "", "", detail);
    }
}
