package akkord.actors.group.core.consumer;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import org.jspecify.annotations.Nullable;

/** The errors for an unknown or fenced member and for a wrong epoch, in groups of every type. */
public final class MemberRefusals {

    private MemberRefusals() {}

    public static Refusal unknownMember(String memberId) {
        return new Refusal(
                ErrorCode.UNKNOWN_MEMBER_ID,
                memberId.isEmpty()
                        ? "the group has members, and this request does not say which of them sends it"
                        : "the group has no member " + memberId + ": it was removed, or never was one; join again");
    }

    public static Refusal fencedEpoch(int asked, int now) {
        return new Refusal(
                ErrorCode.FENCED_MEMBER_EPOCH, "the member is in epoch " + now + ", not " + asked + ": join again");
    }

    public static Refusal staleEpoch(int asked, int now) {
        return new Refusal(
                ErrorCode.STALE_MEMBER_EPOCH,
                "the member is in epoch " + now + ", not " + asked + ": send a heartbeat and ask again");
    }

    public static Refusal fenced(@Nullable String instanceId) {
        return new Refusal(
                ErrorCode.FENCED_INSTANCE_ID, "another member has joined as the instance " + instanceId + " since");
    }

    public static Refusal unreleased(@Nullable String instanceId) {
        return new Refusal(
                ErrorCode.UNRELEASED_INSTANCE_ID,
                "the instance " + instanceId + " is still a member: stop it, or wait until its session has ended");
    }
}
