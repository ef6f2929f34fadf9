package akkord.protocol.door.kafka.security;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.ScramMechanism;
import akkord.protocol.security.UserChange;
import akkord.protocol.security.admin.SecurityAdmin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;

/** AlterUserScramCredentials. The salted password, which would allow a login, is not passed on or stored. */
final class AlterUsersHandler implements RequestHandler<AlterUserScramCredentialsRequestData> {
    private final SecurityAdmin admin;

    AlterUsersHandler(SecurityAdmin admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Call call, AlterUserScramCredentialsRequestData request) {
        Map<String, RequestedChange> byUser = new LinkedHashMap<>();
        for (ScramCredentialDeletion deletion : request.deletions())
            byUser.computeIfAbsent(deletion.name(), RequestedChange::new)
                    .deletions()
                    .add(deletion);
        for (ScramCredentialUpsertion upsertion : request.upsertions())
            byUser.computeIfAbsent(upsertion.name(), RequestedChange::new)
                    .upsertions()
                    .add(upsertion);
        EntryOutcome.ofEach(
                        List.copyOf(byUser.values()),
                        AlterUsersHandler::change,
                        admin.askedBy(call.caller())::alterUsers)
                .thenApply(outcomes ->
                        outcomes.stream().map(AlterUsersHandler::result).toList())
                .thenAccept(results -> call.answer(new AlterUserScramCredentialsResponseData().setResults(results)));
    }

    private record RequestedChange(
            String user, List<ScramCredentialUpsertion> upsertions, List<ScramCredentialDeletion> deletions) {
        RequestedChange(String user) {
            this(user, new ArrayList<>(), new ArrayList<>());
        }
    }

    private static UserChange change(RequestedChange asked) {
        return new UserChange(
                asked.user(),
                asked.upsertions().stream().map(AlterUsersHandler::credential).toList(),
                asked.deletions().stream()
                        .map(deletion -> mechanism(deletion.mechanism()))
                        .toList());
    }

    private static ScramCredential credential(ScramCredentialUpsertion wire) {
        ScramMechanism mechanism = mechanism(wire.mechanism());
        if (wire.saltedPassword().length == 0)
            throw new RefusedException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "the salted password must not be empty");
        return ScramCredential.ofSaltedPassword(mechanism, wire.iterations(), wire.salt(), wire.saltedPassword());
    }

    private static ScramMechanism mechanism(byte code) {
        for (ScramMechanism mechanism : ScramMechanism.values()) if (mechanism.code() == code) return mechanism;
        throw new RefusedException(
                ErrorCode.UNSUPPORTED_SASL_MECHANISM, "the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
    }

    private static AlterUserScramCredentialsResult result(EntryOutcome<RequestedChange> outcome) {
        return new AlterUserScramCredentialsResult()
                .setUser(outcome.entry().user())
                .setErrorCode(outcome.code())
                .setErrorMessage(outcome.message());
    }
}
