package dev.runbook.etcd.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageNamesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        registry.k8s.io/etcd:3.5.16-0,     registry.k8s.io/etcd:3.5.16-0
        registry.k8s.io/etcd:3.5.16-0@SUM, registry.k8s.io/etcd@SUM
        mirror:5000/k8s/etcd:3.5@SUM,      mirror:5000/k8s/etcd@SUM
        mirror:5000/etcd@SUM,              mirror:5000/etcd@SUM
        mirror:5000/etcd,                  mirror:5000/etcd:latest
        localhost/etcd:3.5,                localhost/etcd:3.5
        team/etcd:3.5@SUM,                 docker.io/team/etcd@SUM
        etcd:3.5,                          docker.io/library/etcd:3.5
        index.docker.io/etcd,              docker.io/library/etcd:latest
        SUM,                               SUM
        """)
    void completesNameAsContainerdStoresIt(String written, String stored) {
        var digest = "sha256:" + "ab".repeat(32);

        assertThat(ImageNames.toContainerdName(written.replace("SUM", digest)))
                .isEqualTo(stored.replace("SUM", digest));
    }
}
