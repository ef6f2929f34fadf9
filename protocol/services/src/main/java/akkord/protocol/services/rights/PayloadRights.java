package akkord.protocol.services.rights;

import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.ResourceType.SUBJECT;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.DecodeRecordsRequest;
import akkord.protocol.grpc.v1.DecodeRecordsResponse;
import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import akkord.protocol.grpc.v1.EncodePayloadsResponse;
import akkord.protocol.grpc.v1.SubjectNames;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.Rights;
import java.util.List;

/** The checks and filters of the service {@code Payloads}. Using a schema reveals it, so it needs READ on one of its subjects. */
final class PayloadRights {

    private PayloadRights() {}

    static DecodeRecordsRequest decode(Rights rights, DecodeRecordsRequest request) {
        requireAnySubject(rights);
        if (!request.getTopic().isEmpty()) rights.require(READ, Resource.topic(request.getTopic()));
        return rights.allowsAll(READ, SUBJECT)
                ? request
                : request.toBuilder().setWithSubjects(true).build();
    }

    static DecodeRecordsResponse decoded(Rights rights, DecodeRecordsResponse whole) {
        if (rights.allowsAll(READ, SUBJECT)) return whole;
        DecodeRecordsResponse.Builder shown = DecodeRecordsResponse.newBuilder();
        whole.getSubjectsMap().forEach((id, subjects) -> {
            List<String> readable = readable(rights, subjects.getNamesList());
            if (!readable.isEmpty())
                shown.putSubjects(
                        id, SubjectNames.newBuilder().addAllNames(readable).build());
        });
        for (DecodedRecord record : whole.getRecordsList()) {
            DecodedRecord.Builder copy = record.toBuilder();
            if (record.hasKey() && !shown.containsSubjects(record.getKey().getSchemaId()))
                copy.setKey(hidden(record.getKey()));
            if (record.hasValue() && !shown.containsSubjects(record.getValue().getSchemaId()))
                copy.setValue(hidden(record.getValue()));
            shown.addRecords(copy);
        }
        return shown.build();
    }

    static EncodePayloadsRequest encode(Rights rights, EncodePayloadsRequest request) {
        if (request.hasSubject()) rights.require(READ, Resource.subject(request.getSubject()));
        else requireAnySubject(rights);
        return rights.allowsAll(READ, SUBJECT)
                ? request
                : request.toBuilder().setWithSubjects(true).build();
    }

    static EncodePayloadsResponse encoded(Rights rights, EncodePayloadsResponse whole) {
        if (rights.allowsAll(READ, SUBJECT)) return whole;
        List<String> readable = readable(rights, whole.getSubjectsList());
        if (readable.isEmpty()) throw new RefusedException(SUBJECT.error(), refusal(whole.getSchemaId()));
        return whole.toBuilder().clearSubjects().addAllSubjects(readable).build();
    }

    private static void requireAnySubject(Rights rights) {
        if (!rights.allowsAny(READ, SUBJECT)) rights.require(READ, Resource.subject(ResourcePattern.WILDCARD));
    }

    private static List<String> readable(Rights rights, List<String> subjects) {
        return subjects.stream()
                .filter(subject -> rights.allows(READ, Resource.subject(subject)))
                .toList();
    }

    private static DecodedPayload hidden(DecodedPayload payload) {
        return DecodedPayload.newBuilder()
                .setSchemaId(payload.getSchemaId())
                .setError(refusal(payload.getSchemaId()))
                .build();
    }

    private static String refusal(int schemaId) {
        return "not authorized: this needs an ACL that allows READ on a subject that has schema " + schemaId;
    }
}
