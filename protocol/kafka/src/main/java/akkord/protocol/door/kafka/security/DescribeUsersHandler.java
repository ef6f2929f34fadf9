package akkord.protocol.door.kafka.security;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.security.User;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** DescribeUserScramCredentials: mechanisms and iterations, never salts or keys. */
final class DescribeUsersHandler implements RequestHandler<DescribeUserScramCredentialsRequestData> {
    private final MetadataCache metadata;

    DescribeUsersHandler(MetadataCache metadata) {
        this.metadata = metadata;
    }

    @Override
    public void handle(Call call, DescribeUserScramCredentialsRequestData request) {
        Map<String, User> users = metadata.image().security().users();
        Map<String, Integer> asked = new TreeMap<>();
        if (request.users() == null || request.users().isEmpty()) users.keySet().forEach(name -> asked.put(name, 1));
        else request.users().forEach(user -> asked.merge(user.name(), 1, Integer::sum));
        DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
        asked.forEach((name, times) ->
                response.results().add(result(users.get(name), times).setUser(name)));
        call.answer(response);
    }

    private static DescribeUserScramCredentialsResult result(@Nullable User user, int timesAsked) {
        DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult();
        if (timesAsked > 1)
            return result.setErrorCode(Errors.DUPLICATE_RESOURCE.code()).setErrorMessage("the user is named twice");
        if (user == null)
            return result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code()).setErrorMessage("there is no such user");
        return result.setCredentialInfos(user.credentials().stream()
                .map(credential -> new CredentialInfo()
                        .setMechanism(credential.mechanism().code())
                        .setIterations(credential.iterations()))
                .toList());
    }
}
