package akkord.actors.share;

import akkord.actors.share.core.ShareEffect;
import akkord.actors.share.core.ShareEvent;
import akkord.actors.share.core.ShareEvent.Changed;
import akkord.protocol.share.ShareReply;
import java.util.ArrayList;
import java.util.List;

/** The core's events that are not persisted yet, and the effects to run after the write. */
final class PendingShareWrite {

    private final List<ShareEvent> events = new ArrayList<>();
    private final List<ShareEffect> afterwards = new ArrayList<>();

    void add(List<ShareEffect> effects) {
        for (ShareEffect effect : effects) {
            if (effect instanceof ShareEffect.Persist persist) add(persist.event());
            else afterwards.add(effect);
        }
    }

    /** Merges consecutive {@link Changed} events. */
    private void add(ShareEvent event) {
        int end = events.size() - 1;
        if (end >= 0 && event instanceof Changed next && events.get(end) instanceof Changed before)
            events.set(end, before.followedBy(next));
        else events.add(event);
    }

    /** Removes and returns the pending events, in order. */
    List<ShareEvent> takeEvents() {
        List<ShareEvent> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    List<ShareEffect> takeAfterwards() {
        List<ShareEffect> taken = List.copyOf(afterwards);
        afterwards.clear();
        return taken;
    }

    /** Whether one of the waiting replies gives records to a member. */
    boolean handsOutRecords() {
        return afterwards.stream()
                .anyMatch(effect -> effect instanceof ShareEffect.Answer<?> answer
                        && answer.reply() instanceof ShareReply.Acquired acquired
                        && !acquired.ranges().isEmpty());
    }
}
