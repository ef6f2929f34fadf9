package akkord.protocol.security;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.queue.QueueName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccountTest {
    private static final Account.Permission ALL = new Account.Permission(".*", ".*", ".*");

    @Test
    void permissionsEndAtTheirVirtualHostAndDoNotCoverPlainTopics() {
        Account account = new Account(PasswordHash.NONE, List.of(), Map.of("/", ALL));
        assertThat(account.grants("User:app", Operation.READ, QueueName.resource("Orders:New")))
                .isTrue();
        for (Resource other : List.of(
                QueueName.resource("vhost:shop:orders"),
                Resource.topic("orders"),
                Resource.group("orders"),
                Resource.CLUSTER,
                Resource.policies("shop")))
            for (Operation operation : Operation.values())
                assertThat(account.grants("User:app", operation, other))
                        .as("%s on %s", operation, other)
                        .isFalse();
    }

    @Test
    void anotherUsersServerNamedQueueTakesOnlyReplies() {
        Account account = new Account(PasswordHash.NONE, List.of(), Map.of("shop", ALL));
        String name = QueueOwners.owned("amq.gen-1-" + "a".repeat(24), "User:owner");
        Resource queue = QueueName.resource(QueueName.in("shop", name));
        assertThat(account.grants("User:owner", Operation.READ, queue)).isTrue();
        assertThat(account.grants("User:app", Operation.WRITE, queue)).isTrue();
        assertThat(account.grants("User:app", Operation.READ, queue)).isFalse();
        assertThat(account.grants("User:app", Operation.WRITE, QueueName.resource(QueueName.in("other", name))))
                .isFalse();
    }

    @Test
    void anEmptyHashMatchesNoPassword() {
        assertThat(PasswordHash.NONE.matches("")).isFalse();
    }
}
