"""The scripts `recover` and `update` lose no data when their user or kubectl goes wrong. For `make test-kubernetes`."""

import json
import re
import subprocess
from pathlib import Path

from installation import BACKUP, FIRST, KUBECTL, SURVIVOR, blocks, containers, give_up, install, pod, put_into_maintenance
from programs import eventually

pytest_plugins = ["kubernetes_fixtures"]

KEPT = {FIRST: "maintenance"}
QUESTION = "These volume claims are deleted"
UPDATE = f"{KUBECTL} rollout restart statefulset quorum-exporter\nSETTLE=1 packaging/kubernetes/update quorum"
STOP = (f"{KUBECTL} scale statefulset quorum-exporter --replicas 0\n"
        f"{KUBECTL} wait --for delete pods --selector app.kubernetes.io/name=quorum-exporter --timeout 2m")
CUT_BACKUP = 'if [[ $* = *"quorum-exporter backup"* ]]; then kubectl "$@" | head --bytes -1; exit 0; fi'
# This kubectl prints notices, and asks before it deletes. After its first request, another terminal switches the context.
AWKWARD_KUBECTL = """
export KUBECONFIG=$PWD/kubeconfig KUBERC=${KUBERC:-$PWD/kuberc}
echo "A new version of the plugin is available." >&2
kubectl "$@"
status=$?
echo "Your token expires soon." >&2
[ "$1" = config ] || sed -i 's/^current-context: .*/current-context: another/' kubeconfig
exit $status
"""
KUBERC = """
apiVersion: kubectl.config.k8s.io/v1beta1
kind: Preference
defaults: [{command: delete, options: [{name: interactive, default: "true"}]}]
"""


def install_with_data(site):
    """No manifest has the maintenance, so it shows that the data was kept."""
    install(site)
    put_into_maintenance(site, FIRST)
    site.wait_until_whole(KEPT)


def state(site):
    return site.identities("pvc"), site.get("statefulset quorum-exporter")["metadata"]["generation"]


def saved(output):
    return {Path(path): Path(path).read_bytes() for path in re.findall("Saved as (.*)", output)}


def crash_pods(site, *numbers):
    site.edit("blackbox.yml", "prober: tcp", "prober: [tcp")
    site.apply()
    site.run(f"{KUBECTL} delete pod {' '.join(map(pod, numbers))}")
    for number in numbers:
        eventually(lambda number=number: site.run(f"{KUBECTL} get pod {pod(number)} | grep CrashLoopBackOff"), seconds=300, pause=2)


def correct_modules(site):
    site.edit("blackbox.yml", "prober: [tcp", "prober: tcp")
    site.apply()


def run_awkwardly(site, script, **options):
    site.run('cp "$KUBECONFIG" kubeconfig')
    (site.directory / "kuberc").write_text(KUBERC)
    with site.wrapped_kubectl(AWKWARD_KUBECTL):
        return site.run(script, **options)


def test_a_survivor_whose_claim_is_being_deleted_keeps_its_data(site):
    install_with_data(site)
    crash_pods(site, 0, 2)
    site.wait_without_leader(1)
    with site.paused(SURVIVOR, QUESTION) as waiting:
        site.run(f"{KUBECTL} delete pvc --all --wait=false")
        assert "the volume claims have changed" in waiting.communicate("y\n", timeout=600)[0]
    assert "these claims are being deleted" in site.run(UPDATE, status=1)
    before = state(site), containers(site)[pod(1)]
    assert "is not saved, and its claim is being deleted" in site.run(SURVIVOR.replace(pod(1), pod(2)), status=1, answer="y\n")
    with site.wrapped_kubectl(CUT_BACKUP):
        assert "Only a part of the backup" in site.run(SURVIVOR, status=1, answer="y\n")
    with site.wrapped_kubectl(CUT_BACKUP.replace("head --bytes -1", "tr p q")):
        assert "cannot be restored" in site.run(SURVIVOR, status=1, answer="y\n")
    site.run("mkdir full; mount -t tmpfs -o size=4k none full; head --bytes 4096 /dev/zero >full/other")
    for directory in ["full", "full/other"]:
        assert "a backup cannot be written" in site.run(f"BACKUPS={directory} {SURVIVOR}", status=1, answer="y\n")
    assert site.run("ls full; umount full") == "other\n"
    assert (state(site), containers(site)[pod(1)]) == before

    site.run(f"{KUBECTL} delete pod {pod(0)} {pod(2)}")
    correct_modules(site)
    for number in [0, 2]:
        site.wait_without_leader(number)
    site.run(f"{KUBECTL} create quota full --hard pods=3; {KUBECTL} wait quota/full --for 'jsonpath={{.status.used.pods}}=3'")
    recover = give_up(site.run(f"BACKUPS='my backups' {SURVIVOR}", status=1, answer="y\n"), 0, 2)
    site.interrupt(recover, "Recovering the store", keep_lock=True)
    site.run(f"{KUBECTL} delete quota full")
    assert not site.identities("pvc").items() & before[0][0].items()
    output = site.run(recover.removeprefix(r"BACKUPS=my\ backups "), answer="y\n")
    assert "Another run has the lock" in output and re.search("A trial has restored .*/my backups/", output)
    site.wait_until_whole(KEPT)
    assert not [name for name in site.get("statefulset quorum-exporter")["metadata"].get("annotations", {}) if "recovery" in name]


def test_only_one_of_several_runs_acts(site):
    install_with_data(site)
    site.run(STOP)
    claims = site.identities("pvc")
    slow_recovery = '[[ $* != *"exporter --yes" ]] || { touch slow; for _ in $(seq 600); do [ -e slow ] || break; sleep 1; done; }'
    with (site.wrapped_kubectl(slow_recovery), site.paused(SURVIVOR, QUESTION) as first,
          site.paused(SURVIVOR.replace(pod(1), pod(2)), QUESTION) as second):
        second.stdin.write("y\n")
        second.stdin.flush()
        assert "has taken over" in first.communicate("y\n", timeout=600)[0] and first.returncode == 1
        eventually(lambda: site.run("test -e slow"), seconds=300, pause=1)
        assert "another run of this script is active" in site.run(SURVIVOR, status=1, answer="y\n")
        site.run("rm slow")
        assert "The cluster has 3 voters" in second.communicate(timeout=1200)[0]
    site.wait_until_whole(KEPT)
    assert [name for name, _ in site.identities("pvc").items() & claims.items()] == [f"data-{pod(2)}"]

    # Another run takes the free lock between this run's look and its change, and keeps renewing it.
    rival = f"{KUBECTL} annotate --overwrite statefulset quorum-exporter quorum-exporter-recovery-lock"
    with site.wrapped_kubectl(f'[[ $* != *" annotate "* ]] || {rival}=rival >&2\n[ ! -e raced ] || {rival}-renewed=$$ >&2\n'
                              '[[ $* != *" annotate "* ]] || touch raced'):
        assert "is active (rival)" in site.run(SURVIVOR, status=1, answer="y\n")


def test_a_healthy_cluster_and_its_backup_outlast_a_failing_exec(site):
    install_with_data(site)
    backup = site.directory / "quorum.backup"
    site.run("umask 022; touch quorum.new\n" + blocks("Backup")[0])
    content, before = backup.read_bytes(), (state(site), containers(site))
    for cut in [CUT_BACKUP, CUT_BACKUP.replace("--bytes -1", "--bytes 0")]:
        with site.wrapped_kubectl(cut):
            assert "is damaged" in site.follow("Backup", status=1)
    assert backup.read_bytes() == content and backup.stat().st_mode & 0o777 == 0o600

    for failure in ["echo 'error: unable to upgrade connection' >&2; exit 1", 'kubectl "$@" | head --lines 5; exit 0']:
        with site.wrapped_kubectl(f'if [[ $* = *"exec quorum-exporter-"[0-9]* ]]; then {failure}; fi'):
            assert "runs, but cannot be asked" in site.run(f"PATIENCE=5 {BACKUP.strip()} --yes", status=1)
    # Each command fails once.
    with site.wrapped_kubectl('[[ $* != *" exec "* ]] || ! mkdir "failed $(cksum <<<"$*")" 2>/dev/null || exit 1'):
        stores = site.follow("Recovery", status=1)
    assert len(re.findall("The store of .* old", stores)) == 3 and "needs no recovery" in stores
    assert not list(site.directory.glob("quorum-backups-*")) and (state(site), containers(site)) == before

    # Stopping these pods would delete their data, so that advice comes only with a backup.
    site.run(f"{KUBECTL} delete pvc --all --wait=false")
    refusal = site.follow("Recovery", status=1)
    assert "Do not stop all pods" in refusal and "--replicas 0" not in refusal
    option, command = re.search(r"(--from \S+):\n    (kubectl .*)", site.run(SURVIVOR, status=1)).groups()
    site.run(f"{command}\n{KUBECTL} wait --for delete pvc --all --timeout 2m")
    site.run(f"packaging/kubernetes/recover quorum {option} --yes")
    site.wait_until_whole(KEPT)


def test_crashing_pods_are_saved_and_updated_through_an_awkward_kubectl(site, binary):
    install_with_data(site)
    crash_pods(site, 0, 1, 2)
    question = run_awkwardly(site, f"umask 022; {SURVIVOR}", status=1, answer="n\n")
    assert "This stops all pods of quorum-exporter in the namespace quorum of the context test" in question
    files = saved(question)
    assert Path(re.search(r"3 of the 3 stores are intact.*\n.*\n.*--from (.*)", question)[1]) in files
    assert [file.stem for file in files] == list(map(pod, range(3)))
    for file in files:
        assert (file.stat().st_mode & 0o777, file.parent.stat().st_mode & 0o777) == (0o600, 0o700)
        command = [binary, "recover", "--storage.path", site.directory / file.stem, "--from", file, "--yes"]
        assert "1 in maintenance" in subprocess.check_output(command, text=True)

    # The pods keep crashing until they are replaced, because only the new template names the corrected file.
    site.edit("kustomization.yaml", "disableNameSuffixHash: true", "disableNameSuffixHash: false")
    correct_modules(site)
    assert run_awkwardly(site, "packaging/kubernetes/update quorum").count("which is not ready") == 3
    site.wait_until_whole(KEPT)

    site.run(STOP)
    again = saved(run_awkwardly(site, SURVIVOR, answer="y\n"))
    assert len(again) == 3 and not again.keys() & files.keys() and saved(question) == files
    site.wait_until_whole(KEPT)


def test_no_store_is_given_up_for_a_failing_helper_or_an_abandoned_recovery(site):
    install_with_data(site)
    site.follow("Backup")
    site.run(STOP)
    before = state(site)
    for failure in ["echo 'command terminated with exit code 137' >&2; exit 137", 'exec kubectl "$@" >/dev/null']:
        with site.wrapped_kubectl(f'if [[ $* = *"exec quorum-exporter-recover-0"* ]]; then {failure}; fi'):
            assert f"{pod(0)} may be intact" in site.run(SURVIVOR, status=1, answer="y\n")
    missing_image = "sed '/recover-0,/,$ {/- image:/s/$/-missing/}'"
    with site.wrapped_kubectl(f'if [[ $* = *" create "* ]]; then {missing_image} | kubectl "$@"; exit; fi'):
        output = site.run(f"PATIENCE=45 {SURVIVOR}", status=1, answer="y\n")
    assert re.search(f"{pod(0)} may be intact.*Image", output) and "Still waiting. quorum-exporter-recover-0 is Pending" in output

    site.run(f"{KUBECTL} annotate statefulset quorum-exporter "
             f"""quorum-exporter/recovery-backup="{pod(1)} $(cksum <quorum.backup | tr ' ' -) $PWD/quorum.backup" """)
    refusal = site.run(SURVIVOR, status=1, answer="y\n")
    assert "has a store again" in refusal
    site.run(re.search(r"(?m)^    (kubectl .*)", refusal)[1])
    assert f"from the store of {pod(1)}" in site.run(SURVIVOR, status=1, answer="n\n") and state(site) == before


def test_stores_on_cordoned_and_tainted_workers_are_saved(site, kubernetes, cleanup):
    install_with_data(site)
    cordoned, tainted = site.worker(1), site.worker(2)
    site.run(f"{STOP}\nkubectl cordon {cordoned}; kubectl taint node {tainted} repair:NoSchedule")
    cleanup.callback(site.run, f"kubectl uncordon {cordoned}")
    before = state(site)
    refusal = site.run(SURVIVOR, status=1, answer="y\n")
    assert [file.stem for file in saved(refusal)] == list(map(pod, range(3))) and "no pod can be scheduled" in refusal
    restore = f"packaging/kubernetes/recover quorum {re.search('--from .*', refusal)[0]} --yes"
    site.run(f"kubectl uncordon {cordoned}")
    for kind in ['" persistentvolume/"', '" node"[s/]']:
        with site.wrapped_kubectl(f'[[ $* != *{kind}* ]] || set -- --as nobody "$@"'):
            assert re.search(f"{pod(2)} may be intact.*Its worker cannot be looked up", site.run(restore, status=1))
    site.run(f"kubectl cordon {cordoned}; kubectl taint node {tainted} repair-")
    assert state(site) == before

    kubernetes.have_workers(4)
    assert len(saved(site.run(restore))) == 3
    site.wait_until_whole(KEPT)


def test_a_kubectl_function_reads_stores_on_workers_that_the_pods_no_longer_select(site):
    install_with_data(site)
    patch = json.dumps({"spec": {"template": {"spec": {"nodeSelector": {"pool": "another"}}}}})
    site.run(f"{STOP}\n{KUBECTL} patch statefulset quorum-exporter --patch '{patch}'")
    # As for `microk8s kubectl`, only the function reaches the cluster.
    function = 'export OWN=$KUBECONFIG KUBECONFIG=/dev/null; kubectl() { KUBECONFIG=$OWN command kubectl "$@"; }; export -f kubectl'
    # In the script's own bash, because version 3.2 cannot import a function from a later one.
    assert site.run("bash", answer=f"{function}\npackaging/kubernetes/recover quorum").count("targets: 1") == 3


def test_a_hung_exec_stops_both_scripts_and_an_unused_claim_stops_no_update(site, cleanup):
    install(site)
    with site.wrapped_kubectl('[[ $* != *" exec "* ]] || exec sleep 3600'):
        before = containers(site)
        for script in [SURVIVOR, UPDATE]:
            assert "kubectl exec has timed out" in site.run(f"export PATIENCE=3\n{script}", status=1)
        assert containers(site) == before

    # As after scaling down, if another controller still holds the claim.
    name = f"data-{pod(4)}"
    claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name, "finalizers": ["example.com/held"]},
             "spec": site.get("statefulset quorum-exporter")["spec"]["volumeClaimTemplates"][0]["spec"]}
    site.run(f"{KUBECTL} create --filename -; {KUBECTL} delete pvc {name} --wait=false", answer=json.dumps(claim))
    cleanup.callback(site.run, f"{KUBECTL} patch pvc {name} --type merge --patch 'metadata: {{finalizers: null}}'")
    assert site.run(UPDATE).count("Replacing") == 3
    site.run(f"{KUBECTL} delete pvc data-{pod(1)} --wait=false")
    assert f"would delete their data: data-{pod(1)}." in site.run(UPDATE, status=1)


def test_deleted_claims_of_a_working_cluster_are_replaced_one_at_a_time(site):
    install_with_data(site)
    identity, claims = site.wait_until_whole(KEPT), site.identities("pvc")
    site.run(f"{KUBECTL} delete pvc --all --wait=false")
    command = blocks("A lost or damaged volume")[0].replace(pod(0), "{other}").replace(pod(2), "{broken}")
    for number in range(3):
        site.run(command.format(broken=pod(number), other=pod((number + 1) % 3)))
        assert site.wait_until_whole(KEPT) == identity
    assert not site.identities("pvc").items() & claims.items()


def test_a_newer_backup_of_another_cluster_gets_a_warning_with_a_way_back(site):
    install_with_data(site)
    site.run(f"{STOP}\n{KUBECTL} delete pvc data-{pod(0)} data-{pod(2)}")
    site.run(f"""
        quorum-exporter serve --cluster.name production --cluster.member {pod(0)} --storage.path other --admin.socket socket &>other.log &
        trap 'kill $!' EXIT
        for _ in $(seq 120); do sleep 1; quorum-exporter backup quorum.backup --admin.socket socket | grep 'old, from' && break; done""")
    output = site.run(BACKUP.strip() + " --yes")
    file = re.search(rf"store of {pod(1)} is no newer than the source, but belongs to another cluster.*\n.*--from (.*)", output)[1]
    assert "stores are intact" not in output
    site.wait_until_whole({FIRST: "up"})
    site.run(STOP)
    site.run(BACKUP.replace("quorum.backup", file), answer="y\n")
    site.wait_until_whole(KEPT)


def test_stopped_stores_that_the_image_cannot_save_go_only_when_they_are_given_up(site):
    install_with_data(site)
    site.run(STOP)
    before = state(site)
    # Without the flag, the program refuses to back up a stopped node.
    with site.wrapped_kubectl('for word; do shift; [ "$word" = --stored ] || set -- "$@" "$word"; done'):
        refusal = site.run(SURVIVOR, status=1, answer="y\n")
        assert "cannot be copied" in refusal and "no file to go back to" in refusal and state(site) == before
        assert not saved(site.run(give_up(refusal, 0, 2), answer="y\n"))
    site.wait_until_whole(KEPT)


def test_stores_that_are_read_only_of_another_owner_or_of_a_later_version_go_only_when_they_are_given_up(site):
    install_with_data(site)
    site.follow("Backup")
    site.run(STOP)
    stores = [site.volume(number) / "quorum.sqlite" for number in range(3)]
    site.run(f"""mount -o remount,ro {site.volume(0)}; chown 0:0 {stores[1]}
        python3 -c 'import sqlite3; sqlite3.connect("{stores[2]}").execute("PRAGMA user_version = 99")'""")
    before, causes = (state(site), site.run(f"cksum {' '.join(map(str, stores))}")), ["Read-only", "Permission denied", "a later version"]
    listing, refusal = site.follow("Recovery"), site.run(BACKUP.strip() + " --yes", status=1)
    for number, cause in enumerate(causes):
        assert re.search(f"{pod(number)} cannot be read.*{cause}", listing) and re.search(f"{pod(number)} may be intact.*{cause}", refusal)
    refusal = site.run(SURVIVOR, status=1, answer="y\n")
    assert f"{pod(1)} may be intact" in refusal and "--give-up" not in refusal
    assert (state(site), site.run(f"cksum {' '.join(map(str, stores))}")) == before

    site.run(f"chown 65532:65532 {stores[1]}")
    site.run(give_up(site.run(SURVIVOR, status=1, answer="y\n"), 0, 2), answer="y\n")
    site.wait_until_whole(KEPT)


def test_damaged_stores_go_without_a_copy_and_empty_ones_only_if_their_volumes_are_not_local(site):
    install_with_data(site)
    site.follow("Backup")
    site.run(STOP)
    stores = [site.volume(number) / "quorum.sqlite" for number in range(3)]
    site.run(f"""
        quorum-exporter serve --cluster.name production --cluster.member {pod(2)} --cluster.join 127.0.0.1:9 --storage.path new \\
            --admin.socket socket --web.listen-address 127.0.0.1:0 --cluster.listen-address 127.0.0.1:10411 &>new.log &
        for _ in $(seq 120); do [ -S socket ] || sleep 1; done
        kill $!; wait
        head --bytes 65536 /dev/urandom >{stores[0]}; rm {stores[1]}; cat new/quorum.sqlite >{stores[2]}""")
    recover = give_up(site.run(BACKUP, status=1, answer="y\n"), 1, 2)
    with site.wrapped_kubectl('[[ $* != *" persistentvolume/"* ]] || set -- --as nobody "$@"'):
        assert give_up(site.run(BACKUP, status=1, answer="y\n"), 1, 2) == recover
    # As for a storage plugin's volume, which has no path.
    with site.wrapped_kubectl('set -- "${@/.spec.local.path/.spec.absent}"'):
        question = site.run(BACKUP, status=1, answer="n\n")
    assert question.count("is empty") == 2 and "damaged" in question and question.count("(not saved)") == 2
    site.run(recover, answer="y\n")
    site.wait_until_whole(KEPT)


def test_a_local_volume_that_is_not_mounted_goes_only_when_it_is_given_up(site):
    install_with_data(site)
    site.run(STOP)
    volumes, claims = [site.volume(number) for number in range(3)], site.identities("pvc")
    site.run(f"umount {volumes[0]} {volumes[2]}")
    refusal = site.run(SURVIVOR.strip() + " --yes", status=1)
    recover = give_up(refusal, 0, 2)
    assert f"Check {volumes[2]} on its worker" in refusal and site.identities("pvc") == claims

    # A node creates a new store in the empty directory.
    site.run(f"mount -o loop {volumes[0]}.img {volumes[0]}; {KUBECTL} scale statefulset quorum-exporter --replicas 3")
    eventually(lambda: site.status(2), seconds=300, pause=2)
    eventually(lambda: site.execute(0, "status"), seconds=300, pause=2)
    assert f"{pod(2)} looks empty" in site.follow("Recovery", status=1)

    site.run(STOP)
    output = site.run(recover, answer="y\n")
    assert [file.stem for file in saved(output)] == [pod(0), pod(1)] and f"data-{pod(2)} (not saved)" in output
    site.wait_until_whole(KEPT)


def test_an_interrupted_recovery_continues_on_the_empty_volume_that_it_has_created(site):
    install_with_data(site)
    site.follow("Backup")
    site.run(f"{STOP}\n{KUBECTL} delete pvc --all")
    with site.wrapped_kubectl('[[ $* != *"exec --stdin quorum-exporter-recover-0 "* ]] || exit 1'):
        assert "was not recovered" in site.run(BACKUP, status=1, answer="y\n")
    assert f"{pod(0)} is empty" in site.run(BACKUP, answer="y\n")
    site.wait_until_whole(KEPT)
