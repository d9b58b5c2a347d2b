import StatusDocuments

@testable import OperatorCommands

func text(_ status: StatusDocument, view: ViewDocument?) -> ClusterText {
    ClusterText(status: status, view: view, colour: TextColour(isOn: false), nowMilliseconds: 65_000)
}
