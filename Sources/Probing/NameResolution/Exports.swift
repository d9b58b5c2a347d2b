// A lookup's result is a list of `NetworkAddress`, so every user of this module needs that type.
@_exported public import SystemAddresses
