# shellcheck shell=bash disable=SC2154 # The scripts set `namespace` and `patience`.
# How the scripts `recover` and `update` run kubectl.

# A kuberc can change what a command does. For example, it can make `delete` wait for an answer.
export KUBERC=off
# Another terminal may switch the current context. Inside a pod, there is none.
context=$(kubectl config view --minify --output 'jsonpath={.current-context}' 2>/dev/null) || context=

kube() { kubectl --context "$context" --namespace "$namespace" "$@"; }
get() { kube get "${@:2}" --output "jsonpath=$1"; }

# kubectl has no timeout for `exec`, and macOS has no `timeout`. kubectl stays in the foreground, so that Ctrl-C reaches it.
kube_exec() {
    local code=0 start=$SECONDS limit=$((patience + 30))
    # `exec` cannot run a kubectl that is an exported shell function.
    [ "$(type -t kubectl)" = file ] || { kube exec "$@"; return; }
    # shellcheck disable=SC2016 # The inner shell expands them.
    "$BASH" -c 'while sleep 1 && kill -0 $$; do ((SECONDS <= $0)) || kill -KILL $$; done </dev/null >/dev/null 2>&1 & exec "$@"' \
        "$limit" kubectl --context "$context" --namespace "$namespace" exec "$@" || code=$?
    ((code == 0 || SECONDS - start < limit)) || echo "error: kubectl exec has timed out. A higher PATIENCE gives it more time." >&2
    return "$code"
}
