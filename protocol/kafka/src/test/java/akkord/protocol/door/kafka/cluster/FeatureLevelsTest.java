package akkord.protocol.door.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class FeatureLevelsTest {

    private static NodeImage node(int id) {
        return new NodeImage(id, "first", "127.0.0.1", 1, 2, 3, null, "test", NodeStatus.UP);
    }

    private static ApiVersionsResponseData told(NodeImage... nodes) {
        FaultyNode node = new FaultyNode(1);
        node.image = MetadataImage.of(1, "cluster", 1, Map.of(1, nodes[0], 2, nodes[1]), Map.of(), Map.of());
        try (EmbeddedConnection client = new EmbeddedConnection(node.table())) {
            ApiVersionsRequestData request =
                    new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
            client.receive(EmbeddedConnection.request(ApiKeys.API_VERSIONS, 4, 1, request));
            return client.answer(ApiKeys.API_VERSIONS, 4, new ApiVersionsResponseData());
        }
    }

    /** A client that has heard of them before takes them for new only in a later epoch. */
    @Test
    void transactionsAreOfferedOnceTheLevelWasRaised() {
        ApiVersionsResponseData before = told(node(1).withFeatureLevels(1, 3), node(2).withFeatureLevels(1, 3));
        assertThat(before.finalizedFeatures().find("transaction.version")).isNull();
        assertThat(before.finalizedFeatures().find("group.version")).isNotNull();
        ApiVersionsResponseData after = told(node(1), node(2));
        FinalizedFeatureKey level = after.finalizedFeatures().find("transaction.version");
        assertThat(level.maxVersionLevel()).isEqualTo((short) 2);
        assertThat(after.supportedFeatures().find("transaction.version").maxVersion())
                .isEqualTo((short) 2);
        assertThat(after.finalizedFeaturesEpoch()).isGreaterThan(before.finalizedFeaturesEpoch());
    }
}
