package akkord.protocol.door.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.door.kafka.connection.EmbeddedConnection;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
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

    @Test
    void transactionVersionTwoIsSupportedAndFinalized() {
        ApiVersionsResponseData response = told(node(1), node(2));
        assertThat(response.finalizedFeatures().find("transaction.version").maxVersionLevel())
                .isEqualTo((short) 2);
        assertThat(response.supportedFeatures().find("transaction.version").maxVersion())
                .isEqualTo((short) 2);
    }

    /** A client caches the features until it sees a higher epoch. */
    @Test
    void raisingTheLevelRaisesTheEpochOfTheFeatures() {
        int newest = FeatureLevel.NEWEST;
        ApiVersionsResponseData before =
                told(node(1).withFeatureLevels(newest - 1, newest), node(2).withFeatureLevels(newest - 1, newest));
        assertThat(told(node(1), node(2)).finalizedFeaturesEpoch()).isGreaterThan(before.finalizedFeaturesEpoch());
    }
}
