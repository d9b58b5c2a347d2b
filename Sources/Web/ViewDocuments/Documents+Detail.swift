package import ClusterHealth
package import RaftCore
package import StatusDocuments
package import WireFormat

extension Documents {
    /// Builds the details of one target: its state, its history and each prober's measurements.
    ///
    /// - Parameter measurements: the measurements of the voters that have responded; nil when none was asked.
    package func detail(ofTargetAt position: Int, _ view: ClusterHealthView, _ measurements: NodeMap<TargetMeasurement>?)
        -> TargetDetailDocument
    {
        let status: TargetStatus = reader.reading(of: view)[position]
        let target: Target = status.target
        var detail = TargetDetailDocument(kind: "target", target: document(status, view, view.proberLosses, dependents(in: view)))
        detail.module = detail.target.module
        detail.history = history(of: UInt64(status.id.rawValue), in: view.uptime?.targets, wall: view.wallTime)
        detail.planned = nextPlan(in: view) { $0.covers(target) }
        detail.hold = view.hold(of: status)
        if target.hasChecks {
            detail.checks = labels(of: status).filter { $0.check != nil }.map { "\($0.name): \($0.value)" }
            detail.hint =
                view.targetSet.hasWaitingChecks
                ? "Its checks take effect once the cluster has a leader." : explainer?.ignoredChecks(of: target)
        }
        guard let measurements else { return detail }
        let voters = view.rows.filter { $1.role == .voter }
        detail.probers = (view.targetSet.proberNames(at: position) ?? voters.map(\.value.name).sorted()).map { name in
            voters.first { $1.name == name }.map { ProberDocument(name: name, measurements[$0.id]) }
                ?? ProberDocument(name: name, result: "not_a_voter")
        }
        if !view.targetSet.hasWaitingProbers, detail.hint == nil { detail.suggestProbers() }
        let estimating: [TargetMeasurement] = measurements.map(\.value).filter { $0.requestsPerDay > 0 }
        detail.traffic = TrafficDocument(estimating.map { ($0.requestsPerDay, $0.bytesPerDay) }, of: detail.probers.count)
        detail.certificateExpires = detail.probers.compactMap(\.certificateExpires).min()
        detail.certificateNote = detail.probers.first { $0.certificateExpires == detail.certificateExpires }?.certificateNote
        if status.warnings.contains(.fallback) {
            detail.fallback = measurements.values.first { !$0.fallback.isEmpty }.map { "It \($0.fallback)." }
        }
        return detail
    }

    package func detail(ofNode id: NodeID, _ row: MemberRow, _ view: ClusterHealthView) -> TargetDetailDocument {
        let node = TargetDocument(
            name: row.name, address: row.address, state: row.state.label, isUp: row.isUp,
            since: row.isUp == nil ? nil : since(row, id: id, view), reason: row.downReason?.label, isFlapping: row.flapping,
            transitions: zip(MemberState.allCases, row.transitionsTo).map { TransitionCountDocument(to: $0.label, count: $1) },
            maintenance: row.maintenance.flatMap { document($0, view) })
        var detail = TargetDetailDocument(kind: "node", target: node)
        detail.target.page = page(of: view.outage(ofMember: id))
        if row.respondsAgain { detail.target.cause = CauseRow.ofReturn(isFlapping: row.flapping) }
        detail.history = history(of: id.rawValue, in: view.uptime?.nodes, wall: view.wallTime)
        detail.planned = nextPlan(in: view) { $0.subject == .member(id) }
        return detail
    }
}

extension ProberDocument {
    /// Describes one prober's measurements of a target.
    ///
    /// - Parameter measurement: nil when the prober has not responded.
    package init(name: String, _ measurement: TargetMeasurement?) {
        func seconds(_ microseconds: UInt64) -> Double { Double(microseconds) / 1e6 }
        self.init(name: name, result: "no_response")
        guard let measurement else { return }
        result = measurement.isSuccess.map { $0 ? "success" : "failure" } ?? "no_result"
        reason = measurement.reason.isEmpty ? nil : measurement.reason
        detail = measurement.detail.isEmpty ? nil : measurement.detail
        ageSeconds = measurement.ageMicroseconds.map(seconds)
        latencySeconds = measurement.latencyMicroseconds.map(seconds)
        phases = measurement.phases.map { PhaseDocument(name: $0.name, seconds: seconds($0.microseconds)) }
        certificateExpires = measurement.certificateExpiry.map { Timestamp(milliseconds: $0.milliseconds) }
        certificateNote = measurement.certificateNote.isEmpty ? nil : measurement.certificateNote
        let probed: [Address] = measurement.addresses.map { one in
            Address(
                one.address, host: one.host.isEmpty ? nil : one.host, reason: one.reason.isEmpty ? nil : one.reason,
                ageSeconds: one.ageMicroseconds.map(seconds),
                certificateExpires: one.certificateExpiry.map { Timestamp(milliseconds: $0.milliseconds) })
        }
        addresses = probed.isEmpty ? nil : probed
        let probes: [Probe] = measurement.recent.codes.map { code in
            Probe(
                result: code > 0 ? "success" : code < 0 ? "failure" : "no_result",
                seconds: code == 0 ? nil : seconds(UInt64(code.magnitude)))
        }
        recent = probes.isEmpty ? nil : probes
        lastFailure = measurement.lastFailure.map {
            Failure(reason: $0.reason, detail: $0.detail.isEmpty ? nil : $0.detail, ageSeconds: seconds($0.ageMicroseconds))
        }
    }
}
