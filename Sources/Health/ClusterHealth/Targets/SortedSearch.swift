extension Array {
    /// The position of the element with a key; nil when there is none.
    ///
    /// - Precondition: the array is sorted by that key.
    /// - Complexity: O(log n)
    @inlinable public func position<Key: Comparable>(of key: Key, by keyOf: (Element) -> Key) -> Int? {
        let first: Int = firstPosition { keyOf($0) < key }
        return first < count && keyOf(self[first]) == key ? first : nil
    }

    /// Binary search in a sorted array. Returns the first position for which `isBefore` is false.
    @inlinable public func firstPosition(notBefore isBefore: (Element) -> Bool) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension Array where Element: Comparable {
    /// The position of an element in an ascending array; nil when it is not there.
    ///
    /// - Complexity: O(log n)
    @inlinable public func position(of element: Element) -> Int? { position(of: element) { $0 } }

    /// The elements of two strictly ascending arrays, ascending and each once.
    func merging(_ other: [Element]) -> [Element] {
        var all: [Element] = []
        var next: Int = 0
        for element in self {
            while next < other.count, other[next] <= element {
                if other[next] < element { all.append(other[next]) }
                next += 1
            }
            all.append(element)
        }
        return all + other[next...]
    }
}
