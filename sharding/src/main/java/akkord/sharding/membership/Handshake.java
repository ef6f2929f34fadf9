package akkord.sharding.membership;

import akka.actor.typed.ActorRef;
import akkord.protocol.metadata.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a starting node exchanges with the known nodes before it joins. Every version of Akkord reads them:
 * fields may be added but not removed, and unknown fields are ignored.
 */
public sealed interface Handshake {

    /**
     * The version of the protocol between nodes. Nodes of different versions refuse each other; increase it when older
     * nodes cannot understand newer ones.
     */
    int PROTOCOL_VERSION = 1;

    /**
     * A join request.
     *
     * @param address host:port of the caller's cluster port
     * @param clusterId the cluster id in the caller's data folder; null if it was never in a cluster
     * @param wantsToForm the caller asks for permission to re-form the cluster
     * @param votesAnew the caller has no journal, so it has no record of earlier votes
     * @param askedMillis the caller's monotonic time, echoed in the answer
     * @param featureLevelMax the highest level that the caller supports; the first level if an older version omits it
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

        /** A request with this build's feature level. */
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
     * The response to a join request.
     *
     * @param nodeId the responder's id
     * @param address the responder's host:port
     * @param askedMillis echoed from the request; 0 from older versions
     * @param system the id of the responder's actor system, new after each start; 0 from older versions
     * @param bound the responder is joining or leaving a cluster, so it is not counted and promises nothing
     * @param featureLevelMax the highest level that the responder supports; 0 from 0.4.0 and older versions
     */
    record Answer(
            Kind kind,
            int nodeId,
            String address,
            @Nullable String clusterId,
            String sentence,
            long askedMillis,
            long system,
            boolean bound,
            int featureLevelMax)
            implements Handshake {

        /** A response with this build's feature level. */
        public Answer(
                Kind kind,
                int nodeId,
                String address,
                @Nullable String clusterId,
                String sentence,
                long askedMillis,
                long system,
                boolean bound) {
            this(kind, nodeId, address, clusterId, sentence, askedMillis, system, bound, FeatureLevel.NEWEST);
        }
    }

    enum Kind {
        /** The responder is in a cluster, and the caller may join it. */
        COME_IN,
        /** The responder is in no cluster. */
        NOT_IN_A_CLUSTER,
        /** The responder is in no cluster and has no journal, so it neither votes nor makes promises. */
        NOT_IN_A_CLUSTER_AND_NEW,
        /** The responder is in no cluster, and promises for a while to let only the caller form one. */
        FORM_IT,
        /** A node with the caller's id is in the cluster, at {@code sentence}; it may be gone. */
        ID_IN_USE,
        /**
         * The caller has lost its journal and may join once it has been removed from the voters. The node at {@code
         * sentence} does that; if that is empty, the responder does, or the leader is not yet known.
         */
        VOTE_STANDS,
        /** The caller is refused permanently; {@code sentence} gives the reason. */
        REFUSED
    }
}
