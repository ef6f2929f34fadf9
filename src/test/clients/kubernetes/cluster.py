"""Kubernetes for the chart's tests: the real etcd, API server and controllers, and a stand-in for kubelet, scheduler and DNS.

It must run in network, mount and PID namespaces of its own (chart.py makes them), so it can reach nothing outside and leaves
nothing behind. A pod is a process in further network and mount namespaces, with a new address at each start.
"""
import base64
import itertools
import json
import os
import secrets
import shlex
import ssl
import subprocess
import threading
import time
import traceback
import urllib.error
import urllib.request
from pathlib import Path

MACHINE = "198.18.0.1"
DOMAIN = "k8s.example"
CORE = "/api/v1/namespaces/default"


def run(*command, check=True, **options):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, **options)
    assert not check or done.returncode == 0, f"{command}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
    return done


def eventually(what, condition, seconds=180):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out: {what}"
        time.sleep(0.2)
    print(time.strftime("%T"), what, flush=True)
    return result


class Cluster:
    def __init__(self, folder, checkout):
        self.folder, self.checkout = folder, checkout
        self.token = secrets.token_hex(16)
        self.pods = {}  # by name: the latest process
        self.addresses = itertools.count(2)
        self.without_replication = set()  # names of pods that are to start with their fetches blocked
        self.runs_nodes = True
        self.services = set()
        self.make_machine()
        self.start_control_plane()
        threading.Thread(target=self.watch_pods, daemon=True).start()

    def make_machine(self):
        run("mount", "-t", "tmpfs", "tmpfs", "/run")
        self.write_hosts()
        run("mount", "--bind", self.folder / "hosts", "/etc/hosts")
        for line in ["link set lo up", "link add pods type bridge", f"addr add {MACHINE}/24 dev pods",
                     "link set pods address 02:88:00:00:00:01 up"]:
            run("ip", *line.split())
        # The image's command, which reads /etc/akkord/application.conf.
        command = self.folder / "bin/akkord"
        command.parent.mkdir()
        command.write_text('#!/bin/sh\n[ "$1" != start ] || set -- "$@" --config /run/config/application.conf\n'
                           f'AKKORD_JVM_OPTS="$AKKORD_JVM_OPTS -XX:TieredStopAtLevel=1" exec "{self.checkout}/bin/akkord" "$@"\n')
        command.chmod(0o755)

    def start_control_plane(self):
        key, self.certificate, config = self.folder / "api.key", self.folder / "api.crt", self.folder / "kubeconfig"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=api", "-addext", f"subjectAltName=IP:{MACHINE}",
            "-keyout", key, "-out", self.certificate)
        self.tls = ssl.create_default_context(cafile=self.certificate)
        (self.folder / "tokens").write_text(f"{self.token},admin,admin,system:masters\n")
        config.touch(0o600)
        config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://{MACHINE}:6443", "certificate-authority": str(self.certificate)}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))
        self.daemon("etcd", f"--data-dir={self.folder}/etcd", "--unsafe-no-fsync", "--listen-peer-urls=http://127.0.0.1:2380",
                    "--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379")
        self.daemon("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--bind-address={MACHINE}", f"--advertise-address={MACHINE}",
                    f"--tls-cert-file={self.certificate}", f"--tls-private-key-file={key}", f"--token-auth-file={self.folder}/tokens",
                    "--authorization-mode=RBAC", "--service-cluster-ip-range=198.19.0.0/24", "--service-account-issuer=test",
                    f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}")
        eventually("the API server is ready", lambda: self.call("GET", "/readyz")[0] == 200)
        self.daemon("kube-controller-manager", f"--kubeconfig={config}", "--secure-port=0", "--leader-elect=false",
                    f"--root-ca-file={self.certificate}", f"--flex-volume-plugin-dir={self.folder}/plugins",
                    "--controllers=statefulset,disruption,job,serviceaccount,garbagecollector,persistentvolume-binder,"
                    "pvc-protection,root-ca-cert-publisher")
        self.create("/apis/storage.k8s.io/v1/storageclasses", "standard", provisioner="kubernetes.io/no-provisioner",
                    allowVolumeExpansion=True, annotations={"storageclass.kubernetes.io/is-default-class": "true"})
        for number in range(16):
            self.create("/api/v1/persistentvolumes", f"disk-{number}", spec={
                "storageClassName": "standard", "capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"],
                "hostPath": {"path": f"{self.folder}/unused"}})
        eventually("the controllers run", lambda: self.call("GET", f"{CORE}/serviceaccounts/default")[0] == 200)

    def daemon(self, *command):
        subprocess.Popen(command, stdout=open(self.folder / f"{command[0]}.log", "w"), stderr=subprocess.STDOUT)

    def call(self, method, path, body=None):
        """The status and the text of the API server's response; status 0 while its port is closed."""
        request = urllib.request.Request(f"https://{MACHINE}:6443{path}", body and json.dumps(body).encode(), method=method, headers={
            "Authorization": f"Bearer {self.token}",
            "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"})
        try:
            with urllib.request.urlopen(request, context=self.tls) as response:
                return response.status, response.read()
        except urllib.error.HTTPError as refused:
            return refused.code, refused.read()
        except OSError as closed:
            return 0, str(closed)

    def must(self, method, path, body=None):
        status, text = self.call(method, path, body)
        assert 200 <= status < 300, f"{method} {path}: {status} {text}"
        return json.loads(text)

    def get(self, path):
        return self.must("GET", path)

    def create(self, path, name, annotations=None, **fields):
        return self.must("POST", path, {"metadata": {"name": name, "annotations": annotations}, **fields})

    def helm(self, *arguments, **options):
        if arguments[0] in ("install", "upgrade"):
            arguments += ("--set", f"clusterDomain={DOMAIN}", "--set", os.environ.get("CHART_VALUES", ""))
        return run("helm", "--kubeconfig", self.folder / "kubeconfig", *arguments, **options)

    def evict(self, name):
        """The status of the request that `kubectl drain` makes: 429 while the disruption budget forbids it."""
        return self.call("POST", f"{CORE}/pods/{name}/eviction", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})[0]

    def write_hosts(self):
        """In place and at a fixed length, so that no reader sees an empty file."""
        lines = ["127.0.0.1 localhost " + os.uname().nodename]
        lines += [f"{pod.address} {name}.{pod.domain} {pod.domain if pod.spec['subdomain'] in self.services else ''}"
                  for name, pod in self.pods.items() if pod.domain]
        file = os.open(self.folder / "hosts", os.O_WRONLY | os.O_CREAT)
        os.write(file, ("\n".join(lines) + "\n").ljust(4096, "\n").encode())
        os.close(file)

    def watch_pods(self):
        try:
            while True:
                services = {service["metadata"]["name"] for service in self.get(f"{CORE}/services")["items"]}
                if services != self.services:
                    self.services = services
                    self.write_hosts()
                for pod in self.get(f"{CORE}/pods")["items"]:
                    self.sync(pod)
                time.sleep(0.3)
        except BaseException:
            traceback.print_exc()
            os._exit(1)

    def sync(self, manifest):
        metadata = manifest["metadata"]
        pod = self.pods.get(metadata["name"])
        if pod and pod.uid == metadata["uid"]:
            if "deletionTimestamp" in metadata:
                pod.deleted.set()
        elif "nodeName" not in manifest["spec"] and (self.runs_nodes or "job-name" in metadata["labels"]):
            status, text = self.call("POST", f"{CORE}/pods/{metadata['name']}/binding", {"metadata": {"name": metadata["name"]}, "target": {"name": "machine"}})
            if status == 404:  # deleted since it was listed
                return
            assert status == 201, f"binding {metadata['name']}: {status} {text}"
            pod = self.pods[metadata["name"]] = Pod(self, manifest)
            self.write_hosts()
            threading.Thread(target=pod.live, daemon=True).start()


class Pod:
    """Runs the command, the readiness probe and the preStop hook of a pod's only container, as the kubelet does."""

    def __init__(self, cluster, manifest):
        self.cluster, self.spec = cluster, manifest["spec"]
        self.name, self.uid = manifest["metadata"]["name"], manifest["metadata"]["uid"]
        self.container = self.spec["containers"][0]
        self.domain = "subdomain" in self.spec and f"{self.spec['subdomain']}.default.svc.{DOMAIN}"
        number = next(cluster.addresses)
        self.address, self.network = f"198.18.0.{number}", f"pod{number}"
        self.deleted, self.ready, self.terminated, self.process = threading.Event(), False, False, None
        for line in ["netns add {0}", "link add {0} type veth peer name eth0 netns {0}", "link set {0} master pods up",
                     "-n {0} addr add {1}/24 dev eth0", "-n {0} link set lo up", "-n {0} link set eth0 up"]:
            run("ip", *line.format(self.network, self.address).split())
        if self.name in cluster.without_replication:
            self.block_replication("add")
        self.mounts = ["mount -t tmpfs tmpfs /var/lib", "mount -t tmpfs tmpfs /run"]
        for mount in self.container["volumeMounts"]:
            if mount["mountPath"] != "/tmp":
                target = "/run/config" if mount["name"] == "config" else mount["mountPath"]
                self.mounts.append(f"mkdir -p {target} && mount --bind {shlex.quote(str(self.volume(mount['name'])))} {target}")
        self.environment = {**os.environ, "PATH": f"{cluster.folder}/bin:{os.environ['PATH']}",
                            "KUBERNETES_SERVICE_HOST": MACHINE, "KUBERNETES_SERVICE_PORT": "6443"}
        fields = {"metadata.name": self.name, "status.hostIP": MACHINE}
        for variable in self.container.get("env", []):
            value = variable["value"] if "value" in variable else fields[variable["valueFrom"]["fieldRef"]["fieldPath"]]
            self.environment[variable["name"]] = value.replace("$(POD_NAME)", self.name)

    def block_replication(self, add_or_del):
        run("ip", "-n", self.network, "rule", add_or_del, "ipproto", "tcp", "dport", "9092", "prohibit")

    def volume(self, name):
        volume = next(volume for volume in self.spec["volumes"] if volume["name"] == name)
        cluster, files = self.cluster, {}
        folder = cluster.folder / volume.get("persistentVolumeClaim", {}).get("claimName", f"{self.network}-{name}")
        folder.mkdir(exist_ok=True)
        if "configMap" in volume:
            files = cluster.get(f"{CORE}/configmaps/{volume['configMap']['name']}")["data"]
        elif "secret" in volume:
            data = cluster.get(f"{CORE}/secrets/{volume['secret']['secretName']}")["data"]
            files = {key: base64.b64decode(value).decode() for key, value in data.items()}
        elif "projected" in volume:
            token = cluster.must("POST", f"{CORE}/serviceaccounts/{self.spec['serviceAccountName']}/token", {"spec": {}})
            files = {"token": token["status"]["token"], "ca.crt": cluster.certificate.read_text(), "namespace": "default"}
        for file, text in files.items():
            Path(folder, file).write_text(text)
        return folder

    def inside(self, command):
        return ["ip", "netns", "exec", self.network, "sh", "-ec", "\n".join(self.mounts) + '\nexec "$@"', "sh", *command]

    def exec(self, *command, **options):
        return run(*self.inside(command), env=self.environment, **options)

    def status_of(self, path, *options, scheme="http", seconds=60):
        return run("curl", "-sk", "-m", seconds, "-o", "/dev/null", "-w", "%{http_code}", *options,
                   f"{scheme}://{self.address}:8080{path}", check=False).stdout

    def probe(self):
        probe = self.container.get("readinessProbe", {})
        if "exec" in probe:
            return self.exec(*probe["exec"]["command"], check=False).returncode == 0
        return "httpGet" in probe and self.status_of(probe["httpGet"]["path"], scheme=probe["httpGet"]["scheme"].lower(), seconds=3) == "200"

    def report(self, phase):
        now = time.strftime("%FT%TZ", time.gmtime())
        self.cluster.call("PATCH", f"{CORE}/pods/{self.name}/status", {"status": {
            "phase": phase, "conditions": [{"type": "Ready", "status": str(self.ready), "lastTransitionTime": now}]}})

    def live(self):
        self.report("Running")
        with open(self.cluster.folder / f"{self.name}.log", "a") as log:
            while not self.deleted.wait(1 if self.process else 0):
                if self.process and self.process.poll() == 0 and self.spec["restartPolicy"] != "Always":
                    self.report("Succeeded")
                    self.deleted.wait()
                elif not self.process or self.process.poll() is not None:
                    command = self.inside(self.container["command"] + self.container.get("args", []))
                    self.process = subprocess.Popen(command, env=self.environment, stdout=log, stderr=log)
                elif self.probe() != self.ready:
                    self.ready = not self.ready
                    self.report("Running")
        if "lifecycle" in self.container:
            self.exec(*self.container["lifecycle"]["preStop"]["exec"]["command"], check=False)
        self.terminated = True
        if self.process:
            self.process.terminate()
            self.process.wait()
        self.ready = False
        run("ip", "link", "del", self.network)
        self.cluster.call("DELETE", f"{CORE}/pods/{self.name}?gracePeriodSeconds=0")
