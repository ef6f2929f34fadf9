package akkord.sharding.membership;

import akka.actor.typed.ActorRef;
import akkord.protocol.metadata.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * What a node that starts asks the nodes it was told of, before it joins anything. Read by every version of
 * Akkord: fields may be added, none removed, and unknown ones are passed over.
 */
public sealed interface Handshake {

    /**
     * The version of what nodes say to each other. Nodes of different versions refuse each other; it grows when
     * older nodes could not understand newer ones.
     */
    int PROTOCOL_VERSION = 1;

    /**
     * @param address host:port of the caller's cluster port
     * @param clusterId of the caller's data folder; null when it was never in a cluster
     * @param wantsToForm the caller asks to be the one who forms the cluster anew
     * @param votesAnew the caller has no journal, or none yet: if it ever voted, it does not know how
     * @param askedMillis by a clock of the caller's own that only grows; comes back with the answer
     * @param featureLevelMax the highest that the caller knows; versions that do not tell know the first
     */
    record Hello(
            int protocolVersion,
            int nodeId,
            String address,
            @Nullable String clusterId,
            long clockMillis,
            boolean wantsToForm,
            boolean votesAnew,
            long askedMillis,
            int featureLevelMax,
            ActorRef<Answer> replyTo)
            implements Handshake {

        public Hello {
            featureLevelMax = Math.max(FeatureLevel.FIRST, featureLevelMax);
        }

        /** Of this build. */
        public Hello(
                int protocolVersion,
                int nodeId,
                String address,
                @Nullable String clusterId,
                long clockMillis,
                boolean wantsToForm,
                boolean votesAnew,
                long askedMillis,
                ActorRef<Answer> replyTo) {
            this(
                    protocolVersion,
                    nodeId,
                    address,
                    clusterId,
                    clockMillis,
                    wantsToForm,
                    votesAnew,
                    askedMillis,
                    FeatureLevel.NEWEST,
                    replyTo);
        }
    }

    /**
     * @param nodeId of whom it comes from
     * @param address its host:port
     * @param askedMillis that of the question; 0 from versions that do not send it back
     * @param system another number after each start of who answers; 0 from versions that do not tell
     * @param bound who answers joins or leaves a cluster just now: it neither counts nor promises anything
     */
    record Answer(
            Kind kind,
            int nodeId,
            String address,
            @Nullable String clusterId,
            String sentence,
            long askedMillis,
            long system,
            boolean bound)
            implements Handshake {}

    enum Kind {
        /** Who answers is in a cluster, and the caller may join it. */
        COME_IN,
        /** Who answers is in no cluster itself. */
        NOT_IN_A_CLUSTER,
        /** The same, and it has no journal: it neither votes nor promises anything to those who form a cluster anew. */
        NOT_IN_A_CLUSTER_AND_NEW,
        /** Who answers is in no cluster, and for a while it will let nobody but the caller form one. */
        FORM_IT,
        /** A node with the caller's id is in the cluster, at {@code sentence}; it may be gone. */
        ID_IN_USE,
        /**
         * The caller has forgotten how it voted in the journal, and may join when it votes there no more. The node at
         * {@code sentence} sees to that; empty: who answers does, or nobody yet.
         */
        VOTE_STANDS,
        /** Never: {@code sentence} says why. */
        REFUSED
    }
}
